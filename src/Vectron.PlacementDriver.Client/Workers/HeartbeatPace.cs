using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Workers;

/// <summary>
/// Says when a worker's next heartbeat is due. After a change the worker hurries, because each step of a move waits for
/// a report. This is change 17 of docs/appendices/optional-worker-changes.md.
/// </summary>
internal sealed class HeartbeatPace(TimeProvider time, TimeSpan interval)
{
    private static readonly TimeSpan HurriedInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HurryDuration = TimeSpan.FromSeconds(15);

    // What the worker last reported about each shard. A leader is 0 only until the first one is known.
    private readonly Dictionary<ulong, ulong> leadersByShardId = [];
    private readonly Dictionary<ulong, ShardMembershipInfo> membersByShardId = [];

    private string lastListJson = "";
    private long lastStartedAt;
    private long lastSentUnixSeconds;
    private long? lastChangeAt;

    /// <summary>Such a worker never hurries, because its list changes with every election in the cluster.</summary>
    public bool IsSearchOnly { get; set; }

    /// <summary>Notes a heartbeat that is about to be sent. It must not be changed afterwards.</summary>
    /// <param name="heartbeat">The heartbeat, with its timestamp.</param>
    /// <param name="startedAt">When the worker began to put it together, as a timestamp of the clock.</param>
    public void NoteHeartbeat(HeartbeatRequest heartbeat, long startedAt)
    {
        lastStartedAt = startedAt;
        lastSentUnixSeconds = heartbeat.Timestamp;
        if (!IsSearchOnly)
        {
            ForgetStoppedShards([.. heartbeat.RunningShards]);
            NoteLeaders(heartbeat);
            NoteMembers(heartbeat);
        }
    }

    /// <summary>Notes a list that is not empty.</summary>
    public void NoteList(string json)
    {
        if (!IsSearchOnly && json != lastListJson)
        {
            lastListJson = json;
            Hurry();
        }
    }

    /// <summary>Returns the time until the next heartbeat; zero or less if it is due.</summary>
    public TimeSpan GetRemaining()
    {
        var elapsed = time.GetElapsedTime(lastStartedAt);
        var usual = interval - elapsed;
        var isHurrying = lastChangeAt is { } changeAt && time.GetElapsedTime(changeAt, lastStartedAt) < HurryDuration;
        if (!isHurrying)
        {
            return usual;
        }

        var hurried = HurriedInterval - elapsed;
        var now = time.GetUtcNow();
        if (now.ToUnixTimeSeconds() == lastSentUnixSeconds)
        {
            // The driver takes a heartbeat with the same timestamp for a repeated one.
            var untilNextSecond = DateTimeOffset.FromUnixTimeSeconds(lastSentUnixSeconds + 1) - now;
            hurried = hurried > untilNextSecond ? hurried : untilNextSecond;
        }

        return hurried < usual ? hurried : usual;
    }

    private void Hurry() => lastChangeAt = time.GetTimestamp();

    private void ForgetStoppedShards(HashSet<ulong> runningShardIds)
    {
        var knownShardIds = leadersByShardId.Keys.Concat(membersByShardId.Keys);
        foreach (var shardId in knownShardIds.Where(id => !runningShardIds.Contains(id)).ToList())
        {
            leadersByShardId.Remove(shardId);
            membersByShardId.Remove(shardId);
        }
    }

    private void NoteLeaders(HeartbeatRequest heartbeat)
    {
        foreach (var report in heartbeat.ShardLeaderInfo)
        {
            var isFirstReport = leadersByShardId.TryAdd(report.ShardId, report.LeaderId);
            if (!isFirstReport && report.LeaderId != 0 && report.LeaderId != leadersByShardId[report.ShardId])
            {
                leadersByShardId[report.ShardId] = report.LeaderId;
                Hurry();
            }
        }
    }

    // Most heartbeats leave the members out, which is no change.
    private void NoteMembers(HeartbeatRequest heartbeat)
    {
        foreach (var report in heartbeat.ShardMembership)
        {
            if (membersByShardId.TryGetValue(report.ShardId, out var former) && !HaveSameMembers(former, report))
            {
                Hurry();
            }

            membersByShardId[report.ShardId] = report;
        }
    }

    private static bool HaveSameMembers(ShardMembershipInfo first, ShardMembershipInfo second) =>
        first.NodeIds.ToHashSet().SetEquals(second.NodeIds)
        && first.LearnerIds.ToHashSet().SetEquals(second.LearnerIds);
}
