using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Moves;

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
        var progress = GetHighestProgress(heartbeat, shardId);
        var membership = FindNewestMembership(heartbeat, shardId);
        return new ShardReport(IsRunning: heartbeat.RunningShards.Contains(shardId), progress, membership);
    }

    private static ShardProgressReport GetHighestProgress(RecordHeartbeat heartbeat, ulong shardId)
    {
        ulong appliedIndex = 0;
        ulong shardEpoch = 0;
        foreach (var report in heartbeat.Progress)
        {
            if (report.ShardId != shardId)
            {
                continue;
            }

            shardEpoch = Math.Max(shardEpoch, report.ShardEpoch);
            if (IsPlausibleIndex(report.AppliedIndex))
            {
                appliedIndex = Math.Max(appliedIndex, report.AppliedIndex);
            }
        }

        return new ShardProgressReport(shardId, appliedIndex, shardEpoch);
    }

    private static ShardMembershipReport? FindNewestMembership(RecordHeartbeat heartbeat, ulong shardId)
    {
        ShardMembershipReport? newest = null;
        foreach (var report in heartbeat.Memberships)
        {
            if (report.ShardId != shardId || !IsPlausibleIndex(report.ConfigChangeId))
            {
                continue;
            }

            if (newest is null || report.ConfigChangeId >= newest.Value.ConfigChangeId)
            {
                newest = report;
            }
        }

        return newest;
    }
}
