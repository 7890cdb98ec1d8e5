using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Records the workers that have lost a shard, each at most once. The methods that add one also mark the worker's
/// assignment list as changed.
/// </summary>
internal static class FormerHostLedger
{
    // Several heartbeats, of which one brings the list without the shard.
    private const long LearnerStopMs = 30_000;

    /// <summary>Records a worker that was a member of the group.</summary>
    public static Shard AddFormerMember(PlacementDraft draft, Shard shard, ulong workerId) =>
        Add(draft, shard, workerId, wasMember: true, draft.ClockUnixMs);

    /// <summary>Records a target that did not join the group. If it is barred, it must wait for a cooldown.</summary>
    public static Shard AddFormerTarget(PlacementDraft draft, Shard shard, ulong workerId, bool isBarred)
    {
        if (!shard.IsRemovedMember(workerId) || !shard.HasOwnNodeId(workerId))
        {
            var cooldownSinceUnixMs = isBarred ? draft.ClockUnixMs : GetStartOfShortCooldown(draft, shard, workerId);
            return Add(draft, shard, workerId, wasMember: false, cooldownSinceUnixMs);
        }

        // The worker has failed to return, so it remains a former member.
        draft.MarkWorkerListChanged(workerId);
        return isBarred ? StartCooldown(draft, shard, workerId) : shard;
    }

    /// <summary>Keeps the shard from a former member for a while. One with a plain node id needs no cooldown.</summary>
    public static Shard StartCooldown(PlacementDraft draft, Shard shard, ulong workerId) =>
        shard.FindNode(workerId) is { } node ? shard.WithNode(node with { FailedUnixMs = draft.ClockUnixMs }) : shard;

    /// <summary>Returns the shard without the worker's record.</summary>
    public static Shard Remove(Shard shard, ulong workerId) =>
        shard with { FormerHosts = shard.FormerHosts.RemoveAll(host => host.WorkerId == workerId) };

    // A cooldown that began at time 0 is already over. But a learner must stop before it can start again as a voter.
    private static long GetStartOfShortCooldown(PlacementDraft draft, Shard shard, ulong workerId) =>
        draft.FeatureLevel >= Level14.PromptRollBacks && shard.BeganAsLearner(workerId)
            ? draft.ClockUnixMs + LearnerStopMs - MoveLimits.FailureCooldownMs
            : 0;

    private static Shard Add(PlacementDraft draft, Shard shard, ulong workerId, bool wasMember, long unixMs)
    {
        draft.MarkWorkerListChanged(workerId);
        var address = draft.FindWorker(workerId)?.RaftAddress ?? "";
        var retainedHosts = shard.FormerHosts;
        if (draft.FeatureLevel >= Level12.Rejoins)
        {
            retainedHosts = Remove(shard, workerId).FormerHosts;
        }
        else if (draft.FeatureLevel >= Level2.DeduplicatedFormerHosts)
        {
            // The same worker may fail to start the shard many times. Drop the entries for its earlier attempts.
            retainedHosts = retainedHosts.RemoveAll(host => host.WorkerId == workerId && !host.WasMember);
        }

        return shard with { FormerHosts = retainedHosts.Add(new FormerHost(workerId, address, wasMember, unixMs)) };
    }
}
