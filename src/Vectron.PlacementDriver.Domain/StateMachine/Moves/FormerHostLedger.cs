using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Records the workers that a move has taken a shard from. Each method marks the worker's assignment list as changed,
/// and returns the shard with the worker as its newest former host.
/// </summary>
internal static class FormerHostLedger
{
    /// <summary>Records a worker that was a member of the group. It can never get the shard again.</summary>
    public static Shard AddFormerMember(PlacementDraft draft, Shard shard, ulong workerId) =>
        Add(draft, shard, workerId, wasMember: true, draft.ClockUnixMs);

    /// <summary>Records a target that never joined the group. If it is barred, it must wait for a cooldown.</summary>
    public static Shard AddFormerTarget(PlacementDraft draft, Shard shard, ulong workerId, bool isBarred)
    {
        // A cooldown that began at time 0 is already over.
        var cooldownSinceUnixMs = isBarred ? draft.ClockUnixMs : 0;
        return Add(draft, shard, workerId, wasMember: false, cooldownSinceUnixMs);
    }

    private static Shard Add(PlacementDraft draft, Shard shard, ulong workerId, bool wasMember, long unixMs)
    {
        draft.MarkWorkerListChanged(workerId);
        var address = draft.FindWorker(workerId)?.RaftAddress ?? "";
        var retainedHosts = shard.FormerHosts;
        if (draft.FeatureLevel >= FeatureLevels.DeduplicatedFormerHosts)
        {
            // The same worker may fail to start the shard many times. Drop the entries for its earlier attempts.
            retainedHosts = retainedHosts.RemoveAll(host => host.WorkerId == workerId && !host.WasMember);
        }

        return shard with { FormerHosts = retainedHosts.Add(new FormerHost(workerId, address, wasMember, unixMs)) };
    }
}
