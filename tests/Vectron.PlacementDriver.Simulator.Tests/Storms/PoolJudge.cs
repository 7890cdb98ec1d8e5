using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges that no worker gets a replica of another pool's collection.</summary>
internal sealed class PoolJudge(StormRun storm)
{
    /// <summary>Whether a process has an address in the pool of a shard's collection.</summary>
    public static bool IsInPool(PlacementSnapshot state, WorkerProcess process, Shard shard) =>
        state.PoolMembers.GetValueOrDefault(process.Worker.Profile.RaftAddress)?.Pool
            == state.FindCollection(shard.Collection)?.Placement.Pool;

    public void Start() => storm.Run.Applied += Judge;

    private void Judge(PlacementSnapshot before, PlacementSnapshot after)
    {
        // A restore brings back the moves of its backup.
        if (after.Freeze is not null)
        {
            return;
        }

        foreach (var (old, shard) in after.Shards.FindChangesSince(before.Shards))
        {
            if (shard?.Move is { HasTarget: true } move
                && old?.Move?.TargetId != move.TargetId
                && !shard.Replicas.Contains(move.TargetId)
                && storm.FindProcess(move.TargetId) is { } target
                && !IsInPool(after, target, shard))
            {
                const string Cause = "a replica goes to a worker of another pool";
                storm.Fail(Promise.ScenarioChecksHold, Cause, $"shard {shard.Id} goes to worker {target.Id}");
            }
        }
    }
}
