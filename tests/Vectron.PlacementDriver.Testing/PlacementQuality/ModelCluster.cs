using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Testing.PlacementQuality;

/// <summary>
/// A cluster with the real first placement, planner and limits, whose moves complete at once. It computes the even shares
/// and the minimum number of moves by itself, without the planner's code.
/// </summary>
public sealed class ModelCluster
{
    private const int ReplicationFactor = 3;
    private const int MaxRounds = 1_000;
    private const double RoundingError = 1e-9;

    private readonly PlacementStateMachine machine = new();
    private readonly int zoneCount;

    public ModelCluster(int zoneCount)
    {
        this.zoneCount = zoneCount;
        machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest, Settings = ClusterSettings.Default with { TrustReplicas = 1 } });
    }

    /// <summary>The number of moves so far.</summary>
    public int MoveCount { get; private set; }

    /// <summary>A lower bound for <see cref="MoveCount"/>. It ignores that former members cannot rejoin.</summary>
    public int MinMoveCount { get; private set; }

    /// <summary>The most replicas of a collection that a worker held beyond its even share, after a creation or at rest.</summary>
    public double MaxExcess { get; private set; }

    private PlacementSnapshot State => machine.Current;

    private IEnumerable<Worker> StayingWorkers => State.Workers.Values.Where(worker => !worker.IsDraining);

    public void AddWorker(long gibibytes)
    {
        var id = State.NextWorkerId;
        var location = new WorkerLocation("", FormattableString.Invariant($"zone-{id % (ulong)zoneCount}"), "");
        var host = FormattableString.Invariant($"worker-{id}");
        Apply(new RegisterWorker(host + ":1", host + ":2", [], new WorkerResources(4, gibibytes << 30, 0), location, ""));
        Apply(new RecordHeartbeat(id, WorkerLoad.None, [], [], [], []));
    }

    public void CreateCollection(int shardCount)
    {
        var name = FormattableString.Invariant($"collection-{State.Collections.Count}");
        Apply(new CreateCollection(name, 4, Distance.Cosine)
        {
            Options = new CollectionOptions(shardCount, ReplicationFactor, CollectionPlacement.Default, false, false),
        });
        var started = GetShards(State.Collections[name]).Select(shard => KeyValuePair.Create(shard.Id, shard with { Bootstrapped = true, LeaderId = shard.Replicas[0] }));
        machine.Restore(State with
        {
            Shards = State.Shards.SetItems(started),
            Workers = State.Workers.SetItems(State.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with { StoppedShards = [] }))),
            NeverLedShards = [],
        });
        RecordExcess(State.Collections[name]);
    }

    public void DrainOldestWorkers(int count)
    {
        foreach (var worker in StayingWorkers.Take(count).ToArray())
        {
            Apply(new DrainWorker(worker.Id));
        }
    }

    /// <summary>Moves replicas until the planner is content.</summary>
    public void Settle()
    {
        MinMoveCount += Math.Max(State.Collections.Values.Sum(collection => CountNeededMoves([.. GetShards(collection)])), CountNeededMoves([.. State.Shards.Values]));
        for (var round = 0; MovePlanner.Plan(State) is [_, ..] moves; round++)
        {
            machine.Restore(round < MaxRounds ? moves.Aggregate(State, Complete) : throw new InvalidOperationException("the moves do not end"));
            MoveCount += moves.Length;
        }

        foreach (var collection in State.Collections.Values)
        {
            RecordExcess(collection);
        }
    }

    private static PlacementSnapshot Complete(PlacementSnapshot state, MoveStart move)
    {
        var (shard, source, target) = (state.Shards[move.ShardId], state.Workers[move.SourceId], state.Workers[move.TargetId]);
        return state with
        {
            Shards = state.Shards.SetItem(shard.Id, shard with
            {
                Replicas = shard.Replicas.Replace(source.Id, target.Id),
                LeaderId = shard.LeaderId == source.Id ? target.Id : shard.LeaderId,
                FormerHosts = shard.FormerHosts.Add(new FormerHost(source.Id, source.RaftAddress, WasMember: true, UnixMs: 0)),
            }),
            Workers = state.Workers
                .SetItem(source.Id, source with { Shards = source.Shards.Remove(shard.Id) })
                .SetItem(target.Id, target with { Shards = target.Shards.Add(shard.Id) }),
        };
    }

    // Every worker must end at its share, rounded up or down. With three zones, no replica can change its zone.
    private int CountNeededMoves(Shard[] shards) => CompareWithShares(shards).GroupBy(holder => holder.Zone).Sum(zone => Math.Max(
        zone.Sum(holder => Math.Max(holder.Count - (int)Math.Ceiling(holder.Share - RoundingError), 0)),
        zone.Sum(holder => Math.Max((int)(holder.Share + RoundingError) - holder.Count, 0))));

    private void RecordExcess(Collection collection) =>
        MaxExcess = Math.Max(MaxExcess, Math.Round(CompareWithShares([.. GetShards(collection)]).Max(holder => holder.Count - holder.Share), 2));

    private IEnumerable<(string Zone, int Count, double Share)> CompareWithShares(Shard[] shards)
    {
        var counts = shards.SelectMany(shard => shard.Replicas).CountBy(id => id).ToDictionary();
        var zoneSizes = StayingWorkers.GroupBy(worker => worker.Location.Zone).ToDictionary(zone => zone.Key, zone => zone.Sum(worker => (double)worker.Resources.MemoryBytes));
        var replicasPerZone = (double)shards.Length * ReplicationFactor / zoneCount;
        return State.Workers.Values.Select(worker => (
            worker.Location.Zone,
            counts.GetValueOrDefault(worker.Id),
            worker.IsDraining ? 0 : replicasPerZone * worker.Resources.MemoryBytes / zoneSizes[worker.Location.Zone]));
    }

    private IEnumerable<Shard> GetShards(Collection collection) => collection.Routes.ShardIds.Select(id => State.Shards[id]);

    private void Apply(Command command)
    {
        if (machine.Apply(new CommandBatch(1_000_000, [new Proposal(Guid.Empty, command)]), State.AppliedIndex + 1)[0] is { IsAccepted: false } outcome)
        {
            throw new InvalidOperationException($"{command.GetType().Name} was rejected: {outcome.Message}");
        }
    }
}
