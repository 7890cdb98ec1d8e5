using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>What one heartbeat says about one shard.</summary>
/// <param name="IsRunning">Whether the worker runs the shard.</param>
/// <param name="Progress">The replica's progress; zeros when not reported.</param>
/// <param name="Membership">The Raft group's members as its leader sees them; null if not reported.</param>
internal readonly record struct ShardReport(
    bool IsRunning, ShardProgressReport Progress, ShardMembershipReport? Membership)
{
    // A log would need nine years at a million entries per second to reach this index. A higher index is an error, and
    // accepting it would make every later report look old.
    private const ulong MaxPlausibleIndex = 1UL << 48;

    /// <summary>
    /// Whether a log index is plausible. This also applies to configuration change ids, which are log indexes.
    /// </summary>
    public static bool IsPlausibleIndex(ulong index) => index <= MaxPlausibleIndex;

    /// <summary>
    /// Extracts one shard's report from a heartbeat. If the heartbeat lists the shard several times, the highest values
    /// are used.
    /// </summary>
    public static ShardReport Of(RecordHeartbeat heartbeat, ulong shardId)
    {
        var progress = new ShardProgressReport(shardId, AppliedIndex: 0, ShardEpoch: 0);
        foreach (var report in heartbeat.Progress)
        {
            if (report.ShardId == shardId)
            {
                progress = new ShardProgressReport(
                    shardId,
                    IsPlausibleIndex(report.AppliedIndex) ? Math.Max(progress.AppliedIndex, report.AppliedIndex) : progress.AppliedIndex,
                    Math.Max(progress.ShardEpoch, report.ShardEpoch));
            }
        }

        ShardMembershipReport? membership = null;
        foreach (var report in heartbeat.Memberships)
        {
            var hasFoundNewerReport = membership?.ConfigChangeId > report.ConfigChangeId;
            if (report.ShardId == shardId && IsPlausibleIndex(report.ConfigChangeId) && !hasFoundNewerReport)
            {
                membership = report;
            }
        }

        return new ShardReport(heartbeat.RunningShards.Contains(shardId), progress, membership);
    }
}
