using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Below feature level 4, the state did not record what had proven a copy. So after the upgrade, only initial members
/// are proven, unless a shard's snapshots are known to have always carried vectors.
/// </summary>
internal static class Level3Copies
{
    /// <summary>Keeps the proofs of shards whose present and former members always had <c>full_snapshots</c>.</summary>
    public static void KeepProofsByFullSnapshots(PlacementDraft draft)
    {
        var firstRegistrations = new SortedSet<(ulong WorkerId, long UnixMs)>(
            draft.History.Entries.Where(entry => entry.Text.HasCode(MessageCode.WorkerRegistered)).Select(entry => (entry.WorkerId, entry.UnixMs)));
        foreach (var shard in draft.AllShards.Where(shard => shard.Epoch is > 1 and < EpochBump.Increment).ToArray())
        {
            var memberIds = shard.Replicas.Concat(shard.FormerHosts.Where(former => former.WasMember).Select(former => former.WorkerId)).Append(shard.LeavingWorkerId);
            if (memberIds.All(id => id == 0 || AlwaysHadFullSnapshots(shard, id)))
            {
                draft.Put(draft.GetReplicas(shard).Where(replica => replica.IsRecordedAsComplete).Aggregate(shard, (proven, replica) => proven.WithProof(draft, replica.WorkerId)));
            }
        }

        // A capability is announced at registration, so that must be the worker's first one or older than the shard.
        bool AlwaysHadFullSnapshots(Shard shard, ulong workerId) =>
            (draft.FindWorker(workerId) ?? draft.FindAbsentWorker(workerId)?.Worker) is { HasFullSnapshots: true } worker
            && (firstRegistrations.Contains((workerId, worker.RegisteredUnixMs)) || worker.RegisteredUnixMs < draft.FindCollection(shard.Collection)?.CreatedUnixMs);
    }
}
