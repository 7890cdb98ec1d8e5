using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>The input of the deciders: one state and the moves in progress. Not thread-safe.</summary>
/// <param name="state">The state.</param>
/// <param name="enforcesMoveLimits">
/// Whether the limits on concurrent moves apply. False when planning all the moves that are eventually needed.
/// </param>
/// <param name="reservesRepairSlots">Whether balancing must leave room for repairs at every limit.</param>
internal sealed class PlacementContext(
    IPlacementState state, bool enforcesMoveLimits = true, bool reservesRepairSlots = false)
{
    // These fields are caches. Each is filled on first use.
    private readonly SortedDictionary<ulong, long> listBytesByWorkerId = [];
    private readonly SortedDictionary<CollectionPlacement, MatchingWorkers> workersByRules =
        new(RulesComparer.Instance);

    private (string? Collection, CollectionPlacement Rules, MatchingWorkers? Workers) lastLookup;
    private Func<Worker, ulong>? getCapacity;
    private ImmutableArray<Worker> eligibleWorkers;
    private ImmutableArray<Worker>? possibleHosts;

    /// <summary>The state.</summary>
    public IPlacementState State { get; } = state;

    /// <summary>Whether the limits on concurrent moves apply.</summary>
    public bool EnforcesMoveLimits { get; } = enforcesMoveLimits;

    /// <summary>The moves in progress, including those of the plan that is being made.</summary>
    public MovesInFlight InFlight { get; } = MovesInFlight.Of(state, reservesRepairSlots);

    /// <summary>Workers that do not count as eligible, because they are about to stop.</summary>
    internal ImmutableSortedSet<ulong> ExcludedWorkerIds { get; init; } = [];

    /// <summary>The workers that all worker deciders accept, in order of their ids.</summary>
    public ImmutableArray<Worker> Eligible
    {
        get
        {
            if (eligibleWorkers.IsDefault)
            {
                eligibleWorkers = [.. State.AllWorkers.Where(IsEligible)];
            }

            return eligibleWorkers;
        }
    }

    /// <summary>The workers that are neither retired nor search-only, in order of their ids.</summary>
    internal ImmutableArray<Worker> PossibleHosts =>
        possibleHosts ??= [.. State.AllWorkers.Where(worker => !worker.IsRetired && !worker.IsSearchOnly)];

    private SortedSet<string> ExistingZones =>
        field ??= new(State.AllWorkers.Select(worker => worker.Location.Zone).Distinct(), StringComparer.Ordinal);

    /// <inheritdoc cref="Eligible"/>
    internal WorkersByPool EligibleByPool => field ??= new(Eligible);

    /// <inheritdoc cref="PossibleHosts"/>
    internal WorkersByPool PossibleHostsByPool => field ??= new(PossibleHosts);

    /// <summary>The capacity of a worker relative to the others, at least 1.</summary>
    internal ulong GetCapacity(Worker worker)
    {
        getCapacity ??= WorkerCapacity.ChooseCapacityFunction(Eligible, State.AllWorkers, State.FeatureLevel);
        return getCapacity(worker);
    }

    /// <summary>The rules of a shard's collection. A deleted collection has the default ones.</summary>
    internal CollectionPlacement GetRules(Shard shard)
    {
        if (lastLookup.Collection != shard.Collection)
        {
            var rules = State.FindCollection(shard.Collection)?.Placement ?? CollectionPlacement.Default;
            lastLookup = (shard.Collection, rules, Workers: null);
        }

        return lastLookup.Rules;
    }

    /// <summary>The workers that satisfy the rules of a shard's collection.</summary>
    internal MatchingWorkers GetMatchingWorkers(Shard shard)
    {
        var rules = GetRules(shard);
        return lastLookup.Workers ??= GetMatchingWorkers(rules);
    }

    /// <summary>The workers that satisfy the given rules.</summary>
    /// <remarks>Rules that differ only in names without effect get the same object, and so share its caches.</remarks>
    internal MatchingWorkers GetMatchingWorkers(CollectionPlacement rules)
    {
        if (workersByRules.TryGetValue(rules, out var workers))
        {
            return workers;
        }

        var simplified = rules.NarrowsPool ? rules.Simplify(ExistingZones) : rules;
        workers = simplified == rules ? new MatchingWorkers(this, rules) : GetMatchingWorkers(simplified);
        workersByRules.Add(rules, workers);
        return workers;
    }

    /// <summary>
    /// Whether a worker's assignment list can take more shards without exceeding its size limit. Each added shard is
    /// assumed to need as much space in the list as <paramref name="shard"/>. Estimates are cached, because they
    /// scan the list.
    /// </summary>
    internal bool HasRoomInAssignmentList(Worker worker, Shard shard, int addedShardCount = 1)
    {
        if (State.FeatureLevel < Level2.AssignmentListSizeLimit)
        {
            return true;
        }

        var incomingShardCount = InFlight.CountArrivingReplicas(worker.Id) + addedShardCount;
        if (worker.Shards.Count + incomingShardCount <= AssignmentListSize.ShardsThatAlwaysFit)
        {
            return true;
        }

        if (State.FeatureLevel >= Level13.CountedLists)
        {
            var addedBytes = incomingShardCount * ListRoom.MeasureNewEntry(State, shard, worker);
            return State.GetListBytes(worker.Id) + addedBytes <= AssignmentListSize.MaxBytes;
        }

        if (!listBytesByWorkerId.TryGetValue(worker.Id, out var listBytes))
        {
            listBytes = AssignmentListSize.EstimateList(State, worker);
            listBytesByWorkerId.Add(worker.Id, listBytes);
        }

        var incomingBytes = incomingShardCount * AssignmentListSize.EstimateEntry(State, shard);
        return listBytes + incomingBytes <= AssignmentListSize.MaxBytes;
    }

    private bool IsEligible(Worker worker) =>
        !ExcludedWorkerIds.Contains(worker.Id)
        && DeciderChain.EvaluateWorker(new PlacementRequest(this, worker)) == Verdict.Yes;
}
