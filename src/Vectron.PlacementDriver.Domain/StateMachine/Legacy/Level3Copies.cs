using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Decides which copies still count as proven to hold all vectors after the upgrade to feature level 4. Earlier levels
/// also accepted a guess as proof, and did not record which proofs were guesses. So only initial members stay proven,
/// unless a shard's Raft snapshots are known to have always carried vectors.
/// </summary>
internal static class Level3Copies
{
    /// <summary>Keeps the proofs that cannot rest on a guess. The draft must already be at level 4.</summary>
    public static void HandleUpgrade(PlacementDraft draft)
    {
        KeepProofsByFullSnapshots(draft);
        foreach (var shard in draft.AllShards.Where(shard => shard.Move is { SentVectors: true }).ToArray())
        {
            draft.Put(ReviewMove(draft, shard));
        }
    }

    // SentVectors claims that every snapshot sent to the move's target had all vectors. Any other member may have sent
    // one, so the claim is kept only if all of them are proven.
    private static Shard ReviewMove(PlacementDraft draft, Shard shard)
    {
        var target = draft.GetReplica(shard, shard.Move!.TargetId);
        var hasUnprovenReplica = draft.GetReplicas(shard).Any(other => !other.HasProof, exceptId: target.WorkerId);

        // A leaving member is no longer among the replicas. It counts as proven only if it is an initial member.
        var areSendersProven = !hasUnprovenReplica
            && (shard.LeavingWorkerId == 0 || draft.GetReplica(shard, shard.LeavingWorkerId).IsInitialMember);
        if (!areSendersProven)
        {
            return shard with { Move = shard.Move with { SentVectors = false } };
        }

        // If the target has caught up and was complete at level 3, the rules of level 4 now decide on its proof.
        return target is { IsCatchingUp: false, IsRecordedAsComplete: true } ? Level4Proof.Evaluate(target) : shard;
    }

    // Keeps the proofs of shards whose present and former members always had full_snapshots.
    private static void KeepProofsByFullSnapshots(PlacementDraft draft)
    {
        var firstRegistrations = new SortedSet<(ulong WorkerId, long UnixMs)>(
            draft.History.Entries.Where(entry => entry.Text.HasCode(MessageCode.WorkerRegistered)).Select(entry => (entry.WorkerId, entry.UnixMs)));

        // These epochs mean that the shard's members have changed, and that it was never restored or imported.
        foreach (var shard in draft.AllShards.Where(shard => shard.Epoch is > 1 and < EpochBump.Increment).ToArray())
        {
            var formerIds = shard.FormerHosts.Where(former => former.WasMember).Select(former => former.WorkerId);
            var memberIds = shard.Replicas.Concat(formerIds).Append(shard.LeavingWorkerId);
            // The id 0 comes from LeavingWorkerId when no member is leaving.
            if (memberIds.All(id => id == 0 || AlwaysHadFullSnapshots(shard, id)))
            {
                var complete = draft.GetReplicas(shard).Where(replica => replica.IsRecordedAsComplete);
                draft.Put(complete.Aggregate(shard, (proven, copy) => proven.WithListedProof(draft, copy.WorkerId)));
            }
        }

        // A worker announces its capabilities when it registers, and only its latest registration is stored. So that
        // registration must be the worker's first, or be older than the shard.
        bool AlwaysHadFullSnapshots(Shard shard, ulong workerId) =>
            (draft.FindWorker(workerId) ?? draft.FindAbsentWorker(workerId)?.Worker) is { HasFullSnapshots: true } worker
            && (firstRegistrations.Contains((workerId, worker.RegisteredUnixMs)) || worker.RegisteredUnixMs < draft.FindCollection(shard.Collection)?.CreatedUnixMs);
    }
}
