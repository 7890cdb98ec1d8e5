using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// What the replicas' reports show about the writes to a shard. No copy of an unwritten shard can lack a vector.
internal static partial class CopyProof
{
    /// <summary>
    /// Whether nothing was ever written to a shard: no replica reports a write, and at least one replica would know of
    /// any write.
    /// </summary>
    public static bool WasNeverWrittenTo(IPlacementState state, Shard shard)
    {
        var replicas = state.GetReplicas(shard);
        var hasReportedWrite = replicas.Any(replica => replica.HighestAppliedIndex != 0);
        return !hasReportedWrite && replicas.Any(replica => WouldKnowOfAnyWrite(replica));
    }

    /// <summary>Whether a replica would know of any write to its shard.</summary>
    public static bool WouldKnowOfAnyWrite(in Replica replica)
    {
        if (replica is not { IsInitialMember: true, IsLive: true, Worker: { } worker })
        {
            return false;
        }

        // A worker reports only the writes since its start.
        var hasBeenPresentForAllWrites = replica.Shard.Replicas.Contains(worker.Id)
            && ReplicaIndexes.AreTracked(worker)
            && replica.HasWorkerRunSinceCreation;
        if (!hasBeenPresentForAllWrites)
        {
            return false;
        }

        // An extended worker always reports its writes.
        if (worker.Protocol == WorkerProtocol.Extended)
        {
            return true;
        }

        // A basic worker never reports writes. A worker whose protocol is not known yet is assumed to report them,
        // unless one of the shard's hosts is basic.
        var hasBasicHost = BasicWorkers.FindBasicHost(replica.State, replica.Shard) != 0;
        return !hasBasicHost;
    }

    /// <summary>The highest applied index that a replica of a shard has reported; 0 when none has.</summary>
    public static ulong GetHighestAppliedIndex(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        ulong highest = 0;
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica.WorkerId != exceptId)
            {
                highest = Math.Max(highest, replica.HighestAppliedIndex);
            }
        }

        return highest;
    }
}
