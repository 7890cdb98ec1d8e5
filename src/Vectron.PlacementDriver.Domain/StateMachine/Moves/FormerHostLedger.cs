using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Records the workers that a move has taken a shard from. A former host that was a member of the group can never get
/// the shard again. Any other is barred only for a cooldown.
/// </summary>
internal static class FormerHostLedger
{
    /// <summary>
    /// Marks the worker's assignment list as changed, and returns the shard with the worker as its newest former host.
    /// </summary>
    public static Shard Add(PlacementDraft draft, Shard shard, ulong workerId, bool wasMember)
    {
        draft.MarkListChanged(workerId);
        var address = draft.FindWorker(workerId)?.RaftAddress ?? "";
        var retainedHosts = shard.FormerHosts;
        if (draft.FeatureLevel >= FeatureLevels.DeduplicatedFormerHosts)
        {
            // The same worker may fail to start the shard many times. Drop the entries for its earlier attempts.
            retainedHosts = retainedHosts.RemoveAll(host => host.WorkerId == workerId && !host.WasMember);
        }

        return shard with
        {
            FormerHosts = retainedHosts.Add(new FormerHost(workerId, address, wasMember, draft.ClockUnixMs)),
        };
    }

    /// <summary>Ends the cooldown of the shard's newest former host.</summary>
    public static void UnbarNewest(PlacementDraft draft, ulong shardId)
    {
        if (draft.FindShard(shardId) is not { FormerHosts.IsEmpty: false } shard)
        {
            return;
        }

        // The cooldown counts from UnixMs, so a time of 0 ends it.
        var lastPosition = shard.FormerHosts.Length - 1;
        var unbarred = shard.FormerHosts[lastPosition] with { UnixMs = 0 };
        draft.Put(shard with { FormerHosts = shard.FormerHosts.SetItem(lastPosition, unbarred) });
    }
}
