using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// Keeps deletions from emptying an assignment list. A worker ignores an empty list, so it would go on running all its
/// deleted shards. The last of them therefore stays in the list as <see cref="Worker.LastShard"/>, at an epoch that no
/// gateway uses, until the worker gets another shard.
/// </summary>
internal static class LastShardKeeper
{
    /// <summary>Keeps a shard that is leaving a worker's list, if the list has no other shard.</summary>
    public static void KeepIfLast(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (draft.FeatureLevel < Level2.NonEmptyAssignmentLists)
        {
            return;
        }

        if (draft.FindWorker(workerId) is not { } worker)
        {
            return;
        }

        // This is not expected, because a worker hosts the leaving shard until that shard leaves the state.
        var hostsNothing = worker.Shards.IsEmpty;
        if (hostsNothing)
        {
            return;
        }

        var hasOtherShardInList = ShardRetirement.HasListedShard(draft, worker, exceptShardId: shard.Id);
        if (!hasOtherShardInList)
        {
            draft.Put(worker with { LastShard = shard });
        }
    }

    /// <summary>
    /// Keeps the cluster's last shard for the search-only workers, whose lists are made from all shards. Call this
    /// before the shard leaves the state.
    /// </summary>
    public static void KeepIfLastInCluster(PlacementDraft draft, Shard shard)
    {
        if (draft.ShardCount == 1 && draft.FeatureLevel >= Level2.NonEmptyAssignmentLists)
        {
            foreach (var id in draft.SearchOnlyWorkerIds)
            {
                draft.Put(draft.FindWorker(id)! with { LastShard = shard });
            }
        }
    }

    /// <summary>Forgets the kept shard, if the answer to the worker's current heartbeat lists another shard.</summary>
    public static void ForgetIfReplaced(PlacementDraft draft, Worker worker)
    {
        // At earlier levels, HostIndex forgets it as soon as the worker hosts another shard.
        if (draft.FeatureLevel < Level5.PromptDeletion)
        {
            return;
        }

        // A worker whose list is withheld deletes nothing, so it still runs the kept shard.
        if (!ListDelivery.Decide(draft, worker).GetsList)
        {
            return;
        }

        if (ShardRetirement.HasListedShard(draft, worker))
        {
            draft.Put(worker with { LastShard = null });
        }
    }
}
