using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Workers;

/// <summary>Detects replicas that are far behind the other replicas of their shard.</summary>
public static class ReplicaLag
{
    /// <summary>
    /// Returns the applied index of the worker's replica if it lags far behind another replica. The threshold is the
    /// number of entries after which workers start to compact a log (<see cref="CopyEvidence.CompactionStartIndex"/>).
    /// </summary>
    /// <returns>Null when the replica is not that far behind, or when its index is unknown.</returns>
    public static ulong? FindLaggingIndex(PlacementSnapshot state, Shard shard, Worker worker)
    {
        var applied = state.GetReplica(shard, worker).AppliedIndex;
        if (applied == 0)
        {
            return null;
        }

        var highestOfOthers = CopyProof.GetHighestAppliedIndex(state, shard, exceptId: worker.Id);
        return highestOfOthers >= applied + CopyEvidence.CompactionStartIndex ? applied : null;
    }
}
