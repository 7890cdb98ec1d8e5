using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Planning.Workers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Finds hung replicas: replicas that have stopped working even though their workers still send heartbeats.
/// </summary>
/// <remarks>
/// A shard's leader is in a <em>stall</em> while its membership report is overdue, and a follower while it is far
/// behind. The <em>stuck point</em> is the time of the leader's last report, or the follower's applied index. A replica
/// is hung if its stall lasts too long at the same stuck point. Time without a live majority does not count,
/// because no replica can work then. Stalls are kept only in memory.
/// </remarks>
internal sealed class HungReplicaDetector
{
    /// <summary>How long a leader's stall may last, counted from when its report is found to be overdue.</summary>
    public const long LeaderStallMs = 60_000;

    // Followers get more time, because the driver may record a replica's applied index a minute late. That happens
    // when nothing else in the worker's heartbeats has changed.
    private const long FollowerStallMs = 150_000;

    // Twice the 15 s interval between reports. A report may be late if the shard's leader is new or is changing the
    // shard's members.
    private const long ReportOverdueMs = 30_000;

    private readonly MembershipReportTimes reportTimes = new();
    private readonly Dictionary<ReplicaKey, Stall> stalls = [];

    /// <summary>Records that a worker has reported a shard's members. Only this method is thread-safe.</summary>
    public void RecordMembershipReport(ulong workerId, ulong shardId, long nowUnixMs) =>
        reportTimes.Record(workerId, shardId, nowUnixMs);

    /// <summary>Forgets all reports and stalls.</summary>
    public void Restart(long nowUnixMs)
    {
        reportTimes.Restart(nowUnixMs);
        stalls.Clear();
    }

    /// <summary>Forgets the reports of deleted shards, and the stalls of replicas that left their workers.</summary>
    public void ForgetUnassignedReplicas(PlacementSnapshot state)
    {
        reportTimes.ForgetDeletedShards(state.Shards.ContainsKey);
        var unassigned = stalls.Keys.Where(replica => !IsAssigned(state, replica)).ToArray();
        foreach (var replica in unassigned)
        {
            stalls.Remove(replica);
        }
    }

    private static bool IsAssigned(PlacementSnapshot state, ReplicaKey replica) =>
        state.Workers.TryGetValue(replica.WorkerId, out var worker) && worker.Shards.Contains(replica.ShardId);

    /// <summary>Updates the stalls of a worker's replicas, and returns the shard ids of the hung replicas.</summary>
    public List<ulong> ObserveReplicas(PlacementSnapshot state, Worker worker, long nowUnixMs)
    {
        var hungShardIds = new List<ulong>();
        foreach (var shardId in worker.ShardIds)
        {
            var shard = state.Shards[shardId];
            if (shard.Retiring || !shard.Bootstrapped)
            {
                continue;
            }

            var key = new ReplicaKey(worker.Id, shardId);
            var isAlreadyHung = state.GetReplica(shard, worker).IsHung;
            var isLeader = shard.LeaderId == worker.Id && IsLeaderStillNamed(state, shard, nowUnixMs);
            var stuckPoint = isLeader
                ? FindLeaderStuckPoint(shard, worker, isAlreadyHung, nowUnixMs)
                : FindFollowerStuckPoint(state, shard, worker);
            if (stuckPoint is null)
            {
                stalls.Remove(key);
                continue;
            }

            // The stall begins anew for as long as the majority is missing.
            if (ShardTally.Of(state, shard).Health == ShardHealth.NoMajority)
            {
                stalls.Remove(key);
            }

            var stall = StartOrContinueStall(key, stuckPoint.Value, nowUnixMs);
            var stalledMs = nowUnixMs - stall.SinceUnixMs;
            var limitMs = isLeader ? LeaderStallMs : FollowerStallMs;

            // A replica that the state records as hung stays hung until it is in no stall at all.
            if (stalledMs >= limitMs || isAlreadyHung)
            {
                hungShardIds.Add(shardId);
            }
        }

        return hungShardIds;
    }

    // The state keeps a shard's last leader, but a replica that has stepped down owes no reports. A hung leader may
    // name no leader either, so the word of a follower counts too, unless that follower has fallen silent.
    private static bool IsLeaderStillNamed(PlacementSnapshot state, Shard shard, long nowUnixMs) =>
        state.GetReplica(shard, shard.LeaderId).ClaimsToLead || DoesFollowerNameLeader(state, shard, nowUnixMs);

    private static bool DoesFollowerNameLeader(PlacementSnapshot state, Shard shard, long nowUnixMs) =>
        state.GetReplicas(shard).Any(replica => replica.TakesPart
            && replica.LeaderView == shard.LeaderId
            && nowUnixMs - replica.Worker!.LastHeartbeatUnixMs < ReportOverdueMs);

    // Returns null if the leader is in no stall.
    private long? FindLeaderStuckPoint(Shard shard, Worker worker, bool isAlreadyHung, long nowUnixMs)
    {
        // A worker's registration restarts the wait for its reports.
        var lastReportUnixMs = Math.Max(reportTimes.GetLastReportUnixMs(shard.Id), worker.RegisteredUnixMs);
        if (nowUnixMs - lastReportUnixMs < ReportOverdueMs)
        {
            return null;
        }

        // Some worker implementations never send membership reports, so a missing report alone proves nothing.
        // Restart forgets which workers have reported, and that must not make a hung replica look healthy.
        var isReportExpected = isAlreadyHung || reportTimes.HasReported(worker.Id);
        return isReportExpected ? lastReportUnixMs : null;
    }

    // Returns null if the follower is in no stall.
    private static long? FindFollowerStuckPoint(PlacementSnapshot state, Shard shard, Worker worker) =>
        ReplicaLag.FindLaggingIndex(state, shard, worker) is { } appliedIndex ? (long)appliedIndex : null;

    // A replica that is stuck at the same point as before continues its earlier stall. Any progress starts a new one.
    private Stall StartOrContinueStall(ReplicaKey replica, long stuckPoint, long nowUnixMs)
    {
        if (stalls.TryGetValue(replica, out var earlierStall) && earlierStall.StuckPoint == stuckPoint)
        {
            return earlierStall;
        }

        var newStall = new Stall(stuckPoint, SinceUnixMs: nowUnixMs);
        stalls[replica] = newStall;
        return newStall;
    }

    private readonly record struct ReplicaKey(ulong WorkerId, ulong ShardId);

    private readonly record struct Stall(long StuckPoint, long SinceUnixMs);
}
