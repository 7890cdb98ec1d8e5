using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// What <see cref="DiskLossGuard"/> decides below <see cref="Level13.WorkingDisks"/>. It guards only a worker
/// that a shard cannot do without.
/// </summary>
internal static class Level12DiskLossGuard
{
    /// <summary>Explains why a worker's disk must not be declared lost; null if it may be.</summary>
    public static CodedMessage? FindObjection(IPlacementState state, Worker worker)
    {
        if (state.FeatureLevel < Level12.GuardedDisks || IsRefused(worker))
        {
            return null;
        }

        var replicas = FindReplicasWithData(state, worker);
        var lastCopies = replicas.FindAll(IsLastCompleteCopy);
        if (lastCopies.Count > 0)
        {
            return MessageCode.DiskLostCostsLastCopy.With(worker.Id, lastCopies.Count, lastCopies[0].Shard.Id);
        }

        var neededVoters = replicas.FindAll(IsNeededForMajority);
        return neededVoters.Count > 0
            ? MessageCode.DiskLostCostsMajority.With(worker.Id, neededVoters.Count, neededVoters[0].Shard.Id)
            : null;
    }

    // After a refused registration, the worker's reports are those of a process that has ended.
    private static bool IsRefused(Worker? worker) => worker is { ReturnedWithoutData: true };

    // A shard counts as written unless the reports rule that out, because an imported one may report no index.
    private static List<Replica> FindReplicasWithData(IPlacementState state, Worker worker)
    {
        var replicas = new List<Replica>();
        foreach (var id in worker.ShardIds)
        {
            if (state.FindShard(id) is { Retiring: false } shard
                && shard.Replicas.Contains(worker.Id)
                && !CopyProof.WasNeverWrittenTo(state, shard))
            {
                replicas.Add(state.GetReplica(shard, worker));
            }
        }

        return replicas;
    }

    // A copy that shows no sign of its disk does not count, because it may be the one that the operator means.
    private static bool IsLastCompleteCopy(Replica replica)
    {
        var others = replica.State.GetReplicas(replica.Shard);
        return IsCompleteAndAtWork(replica)
            && others.Count(static other => IsCompleteAndAtWork(other), exceptId: replica.WorkerId) == 0;
    }

    // The survivor of a lost majority names no leader, but its index shows that it has its disk.
    private static bool IsCompleteAndAtWork(in Replica replica) =>
        replica.IsCredible
        && !IsRefused(replica.Worker)
        && (replica.TakesPart || replica is { IsLive: true, Worker.IsSuspect: false, ReportsIndex: true });

    private static bool IsNeededForMajority(Replica replica)
    {
        var others = replica.State.GetReplicas(replica.Shard);
        var takingPartCount = others.Count(
            static other => other.TakesPart && !IsRefused(other.Worker), exceptId: replica.WorkerId);
        return replica.TakesPart && takingPartCount <= replica.Shard.Replicas.Length / 2;
    }
}
