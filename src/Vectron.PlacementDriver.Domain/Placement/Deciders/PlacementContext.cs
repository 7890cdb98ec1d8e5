using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>The input of the deciders: one state and the moves in progress. Not thread-safe.</summary>
public sealed class PlacementContext
{
    private readonly SortedDictionary<ulong, long> listBytes = [];
    private ImmutableArray<Worker> eligible;

    /// <summary>Creates the context for a state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="isLimited">
    /// Whether the limits on concurrent moves apply. False when planning all the moves that are eventually needed.
    /// </param>
    public PlacementContext(IPlacementState state, bool isLimited = true)
    {
        State = state;
        IsLimited = isLimited;
        InFlight = MovesInFlight.Of(state);
    }

    /// <summary>The state.</summary>
    public IPlacementState State { get; }

    /// <summary>Whether the limits on concurrent moves apply.</summary>
    public bool IsLimited { get; }

    /// <summary>The moves in progress, including those of the plan that is being made.</summary>
    public MovesInFlight InFlight { get; }

    /// <summary>The workers that pass the worker deciders, in order of their ids.</summary>
    public ImmutableArray<Worker> Eligible
    {
        get
        {
            if (eligible.IsDefault)
            {
                eligible = [.. State.AllWorkers.Where(worker =>
                    DeciderChain.EvaluateWorker(new PlacementQuestion(this, worker)) == Verdict.Yes)];
            }

            return eligible;
        }
    }

    /// <summary>
    /// Whether a worker's assignment list stays within the size limit after adding shards like this one. Sizes are
    /// cached, because measuring a long list is slow.
    /// </summary>
    internal bool HasRoomInList(Worker worker, Shard shard, int added = 1)
    {
        var additionalShards = InFlight.ArrivingAt(worker.Id) + added;
        if (State.FeatureLevel < FeatureLevels.DeliverableLists || worker.Shards.Count + additionalShards <= ListSize.ShardsThatAlwaysFit)
        {
            return true;
        }

        if (!listBytes.TryGetValue(worker.Id, out var bytes))
        {
            listBytes.Add(worker.Id, bytes = ListSize.Of(State, worker));
        }

        return bytes + (additionalShards * ListSize.Of(State, shard)) <= ListSize.MaxBytes;
    }
}
