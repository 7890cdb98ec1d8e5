using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Registration = (ulong WorkerId, long UnixMs);

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Decides which copies stay proven after the upgrade to feature level 4.
/// </summary>
/// <remarks>
/// Earlier levels put a copy into the list of "complete" copies after a real proof, but also after a guess from
/// applied indexes. So level 4 adds a list of "proven" copies. By default, it holds only the initial members that
/// are recorded as complete.
/// </remarks>
internal static class Level3Copies
{
    /// <summary>
    /// Runs just before the cluster reaches level 4, which tracks search-only copies. If a replica has restarted since
    /// its shard was created, no search-only copy of that shard counts as complete.
    /// </summary>
    public static void ReviewSearchCopies(PlacementDraft draft)
    {
        if (draft.SearchOnlyWorkerIds.IsEmpty)
        {
            return;
        }

        foreach (var shardId in draft.ShardIds)
        {
            var shard = draft.FindShard(shardId)!;
            var mayHaveRestartedReplica = draft.GetReplicas(shard)
                .Any(replica => replica is { Worker: not null, HasWorkerRunSinceCreation: false });
            if (mayHaveRestartedReplica)
            {
                draft.Put(shard with { SearchCopies = [] });
            }
        }
    }

    /// <summary>Proves further copies where that is safe. The draft must already be at level 4.</summary>
    public static void ConvertToLevel4(PlacementDraft draft)
    {
        ProveByFullSnapshots(draft);

        // Moves are reviewed second, because the review asks which members are proven.
        ReviewMoves(draft);
    }

    // If all present and former members of a shard always had full snapshots, no copy can have received an empty
    // snapshot. The copies that are recorded as complete are then proven.
    private static void ProveByFullSnapshots(PlacementDraft draft)
    {
        var firstRegistrations = FindFirstRegistrations(draft);
        var candidates = draft.AllShards.Where(shard => HaveMembersChanged(shard) && AreAllFormerMembersKnown(shard));
        foreach (var shard in candidates.ToArray())
        {
            var memberIds = GetPresentAndFormerMembers(shard);
            if (memberIds.All(id => AlwaysHadFullSnapshots(draft, shard, id, firstRegistrations)))
            {
                draft.Put(WithCompleteCopiesProven(draft, shard));
            }
        }
    }

    private static SortedSet<Registration> FindFirstRegistrations(PlacementDraft draft)
    {
        // Only a worker's first registration has this code in the history.
        var entries = draft.History.Entries.Where(entry => entry.Text.HasCode(MessageCode.WorkerRegistered));
        return new SortedSet<Registration>(entries.Select(entry => (entry.WorkerId, entry.UnixMs)));
    }

    // A shard at its first epoch has only initial members, so there is nothing to prove.
    private static bool HaveMembersChanged(Shard shard) => shard.Epoch > 1;

    // An imported shard's earlier members are unknown. An import shows in the huge increment that it adds to the
    // epoch. A restore adds the same increment, so it is treated alike.
    private static bool AreAllFormerMembersKnown(Shard shard) => shard.Epoch < EpochBump.Increment;

    private static IEnumerable<ulong> GetPresentAndFormerMembers(Shard shard)
    {
        var formerIds = shard.FormerHosts.Where(former => former.WasMember).Select(former => former.WorkerId);
        var memberIds = shard.Replicas.Concat(formerIds).Append(shard.LeavingWorkerId);

        // LeavingWorkerId is 0 if no member is leaving.
        return memberIds.Where(id => id != 0);
    }

    private static bool AlwaysHadFullSnapshots(
        PlacementDraft draft, Shard shard, ulong workerId, SortedSet<Registration> firstRegistrations)
    {
        var worker = draft.FindWorker(workerId) ?? draft.FindAbsentWorker(workerId)?.Worker;
        if (worker is not { HasFullSnapshots: true })
        {
            return false;
        }

        // Only the worker's latest registration is stored, and an earlier one may have lacked full snapshots. That is
        // harmless if there was no earlier one, or if it was replaced before the shard's collection existed.
        var hasRegisteredOnlyOnce = firstRegistrations.Contains((workerId, worker.RegisteredUnixMs));
        if (hasRegisteredOnlyOnce)
        {
            return true;
        }

        var collection = draft.FindCollection(shard.Collection);
        return collection is not null && worker.RegisteredUnixMs < collection.CreatedUnixMs;
    }

    private static Shard WithCompleteCopiesProven(PlacementDraft draft, Shard shard)
    {
        var updated = shard;
        foreach (var replica in draft.GetReplicas(shard))
        {
            if (replica.IsRecordedAsComplete)
            {
                // The draft is at level 4, so the proof goes into the new list.
                updated = updated.WithLegacyProof(draft, replica.WorkerId);
            }
        }

        return updated;
    }

    // SentVectors means that every snapshot sent to a move's target had all vectors. Any other member may have been the
    // sender, so the flag stays only if all of them are proven.
    private static void ReviewMoves(PlacementDraft draft)
    {
        foreach (var shard in draft.AllShards.Where(shard => shard.Move is { SentVectors: true }).ToArray())
        {
            var target = draft.GetReplica(shard, shard.Move!.TargetId);
            var areAllSendersProven = AreOtherMembersProven(draft, shard, target.WorkerId);
            draft.Put(areAllSendersProven ? WithTargetProvenIfPossible(target) : WithoutSentVectors(shard));
        }
    }

    private static bool AreOtherMembersProven(PlacementDraft draft, Shard shard, ulong targetId)
    {
        if (draft.GetReplicas(shard).Any(other => !other.IsRecordedAsProven, exceptId: targetId))
        {
            return false;
        }

        // A leaving member is no longer among the replicas. It counts as proven only if it is an initial member.
        var hasLeavingMember = shard.LeavingWorkerId != 0;
        return !hasLeavingMember || draft.GetReplica(shard, shard.LeavingWorkerId).IsInitialMember;
    }

    // If the target has caught up and was recorded as complete at level 3, the rules of level 4 decide on its proof.
    private static Shard WithTargetProvenIfPossible(in Replica target) =>
        target is { IsCatchingUp: false, IsRecordedAsComplete: true }
            ? Level4Proof.ProveIfPossible(target)
            : target.Shard;

    private static Shard WithoutSentVectors(Shard shard) =>
        shard with { Move = shard.Move! with { SentVectors = false } };
}
