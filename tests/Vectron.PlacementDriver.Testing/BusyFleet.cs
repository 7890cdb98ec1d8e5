using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Testing;

/// <summary>Builds the state and the commands of workers that each run many replicas, which take writes.</summary>
public static class BusyFleet
{
    /// <summary>Creates a state with one collection, in which every worker's next heartbeat is steady.</summary>
    public static PlacementSnapshot Create(int workerCount, int shardCount, long unixMs = 1_000_000)
    {
        var machine = new PlacementStateMachine();
        machine.Restore(PlacementSnapshot.Empty with
        {
            FeatureLevel = FeatureLevels.Newest,
            Settings = new ClusterSettings { ShardsPerCollection = shardCount },
        });
        var ids = Enumerable.Range(1, workerCount).Select(id => (ulong)id).ToArray();
        Apply(ids.Select(CreateRegistration));
        Apply(ids.Select(id => CreateHeartbeat(machine.Current, id)));
        Apply([new CreateCollection("docs", 4, Distance.Cosine)]);
        Apply(ids.Select(id => CreateHeartbeat(machine.Current, id)));

        // The caller may continue with a log of its own.
        return machine.Current with { AppliedIndex = 0 };

        void Apply(IEnumerable<Command> commands) => machine.Apply(
            new CommandBatch(unixMs, [.. commands.Select(command => new Proposal(Guid.Empty, command))]),
            machine.Current.AppliedIndex + 1);
    }

    /// <summary>Creates the registration of a worker.</summary>
    public static RegisterWorker CreateRegistration(ulong workerId) => new(
        $"worker-{workerId}:1",
        $"worker-{workerId}:2",
        [WorkerCapability.FullSnapshots],
        new WorkerResources(0, 0, 0),
        new WorkerLocation("", "", ""),
        "");

    /// <summary>Creates the heartbeat of a worker that runs all its shards. A shard's first replica leads it.</summary>
    public static RecordHeartbeat CreateHeartbeat(PlacementSnapshot state, ulong workerId, ulong appliedIndex = 10)
    {
        var shards = state.Workers[workerId].Shards.Select(id => state.Shards[id]).ToArray();
        return new RecordHeartbeat(
            workerId,
            WorkerLoad.None,
            [.. shards.Select(shard => shard.Id)],
            [.. shards.Select(shard => new ShardLeaderReport(shard.Id, shard.Replicas[0]))],
            [],
            [.. shards.Select(shard => new ShardProgressReport(shard.Id, appliedIndex, shard.Epoch))]);
    }
}
