using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Recognizes a replica that is cut off from its group: two heartbeats in a row name no leader, and report the same
/// index. Its lag is then real, whereas one such heartbeat may show an election that was over long ago.
/// </summary>
/// <remarks>
/// A heartbeat that names no leader, and the one after it, are never steady. So the state has the previous heartbeat.
/// </remarks>
internal static class CutOffReplicas
{
    // Workers send a heartbeat every 5 s. One that comes much later may have waited in a node that hung, and the other
    // members' indexes may be far newer than it is.
    private const long MaxPauseMs = 7_500;

    // An unchanged worker's log never holds more entries.
    private const ulong MaxLogEntries = 150;

    // A worker repeats a failed heartbeat at once.
    private const long MinPauseWithoutTimestampsMs = 500;

    /// <summary>
    /// Whether a replica named no leader in the previous heartbeat, and has the same index in a new one. It is cut off
    /// if the new one names no leader either.
    /// </summary>
    /// <param name="replica">The replica, with the heartbeat's index.</param>
    /// <param name="replicaBefore">The replica as the previous heartbeat showed it.</param>
    /// <param name="heartbeat">The heartbeat.</param>
    public static bool HasStoodStill(in Replica replica, in Replica replicaBefore, RecordHeartbeat heartbeat) =>
        replica.State.FeatureLevel >= Level12.CutOffFollowers
        && replicaBefore is { LeaderView: 0, ReportsIndex: true }
        && replica.ReportsIndex
        && replica.AppliedIndex == replicaBefore.AppliedIndex
        && IsNewAndPunctual(heartbeat, replicaBefore.Worker!, replica.State.ClockUnixMs);

    /// <summary>The reason that the lag of a cut-off replica justifies.</summary>
    /// <remarks>
    /// A gap is only a guess, yet it ranks the copy with nearly empty ones, and below a dead credible one. So it takes
    /// a majority of other credible copies, of which one runs whenever the group has a leader. One live copy is
    /// enough if the lag is so long that the gap is no guess.
    /// </remarks>
    public static CopyReason ProposeReason(in Replica replica)
    {
        if (replica.State.FeatureLevel < Level13.MajorityGaps)
        {
            return CopyReason.Gap;
        }

        var deservesGap = AreOthersAMajority(replica) || HasOutrunLog(replica, replica.AppliedIndex);
        return deservesGap ? CopyReason.Gap : CopyReason.Doubt;
    }

    /// <summary>Whether a replica that was cut off, and so came into doubt, is back after too long a lag.</summary>
    /// <remarks>Beside a majority, the cut itself has given the gap, unless a late heartbeat only feigned it.</remarks>
    /// <inheritdoc cref="HasStoodStill"/>
    public static bool ReturnsTooLate(in Replica replica, in Replica replicaBefore, RecordHeartbeat heartbeat) =>
        replicaBefore.OutsideSinceUnixMs < replicaBefore.Worker!.LastHeartbeatUnixMs
        && replicaBefore is { Reason: CopyReason.Doubt, ReportsIndex: true }
        && IsNewAndPunctual(heartbeat, replicaBefore.Worker, replica.State.ClockUnixMs)
        && HasOutrunLog(replica, replicaBefore.AppliedIndex)
        && !AreOthersAMajority(replica);

    /// <summary>The value of <see cref="Worker.LeaderlessReportUnixSeconds"/> after a worker's heartbeat.</summary>
    public static long? GetTimestampToKeep(Worker worker, RecordHeartbeat heartbeat, List<ShardLeaderReport> views)
    {
        if (heartbeat.SentUnixSeconds is null)
        {
            return null;
        }

        foreach (var report in heartbeat.Progress)
        {
            var lacksLeader = report.AppliedIndex > 0 && !LeaderViews.NamesLeader(views, report.ShardId);
            if (lacksLeader && worker.Hosts(report.ShardId))
            {
                return heartbeat.SentUnixSeconds;
            }
        }

        return null;
    }

    private static bool AreOthersAMajority(Replica replica) =>
        replica.State.IsMajority(replica.Shard, other => other.WorkerId != replica.WorkerId && other.IsCredible);

    // The replica's own new index counts too, because the others may have yet to report the latest writes.
    private static bool HasOutrunLog(in Replica replica, ulong index) =>
        replica.State.FeatureLevel >= Level14.CertainGaps
        && CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard) > index + MaxLogEntries
        && replica.State.GetReplicas(replica.Shard)
            .Any(static other => other is { IsCredible: true, TakesPart: true }, exceptId: replica.WorkerId);

    private static bool IsNewAndPunctual(RecordHeartbeat heartbeat, Worker workerBefore, long nowUnixMs)
    {
        var pauseMs = nowUnixMs - workerBefore.LastHeartbeatUnixMs;
        if (pauseMs > MaxPauseMs)
        {
            return false;
        }

        // A repeated heartbeat has its old timestamp, and one that was overtaken has an earlier one.
        if (heartbeat.SentUnixSeconds is { } sent && workerBefore.LeaderlessReportUnixSeconds is { } sentBefore)
        {
            return sent > sentBefore;
        }

        return pauseMs >= MinPauseWithoutTimestampsMs;
    }
}
