using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Tells a lost index from a heartbeat that predates the shard's first write. Both show an index of 0, and a worker
// repeats a failed heartbeat unchanged, up to 45 s later. Only a restart after that write can lose an index.
// A restored or imported state has missed restarts, so it must assume a loss.
internal static partial class IgnoredSnapshots
{
    // Whether the replica would report an index if it had applied a write.
    private static bool HasRunSinceBeforeFirstWrite(in Replica replica)
    {
        if (CopyProof.WouldKnowOfAnyWrite(replica))
        {
            return true;
        }

        // A late copy may have joined after that write, and have ignored its snapshot.
        return replica is { Reason: < CopyReason.Late, Shard.WasRestoredOrImported: false }
            && replica.Worker!.RegisteredUnixMs <= replica.Shard.UnwrittenAtUnixMs;
    }

    // If this is the first report of a write, the reporter's previous heartbeat dates from before that write.
    private static Shard WithTimeBeforeFirstWrite(in Replica reporter, Worker workerBefore)
    {
        var (state, shard) = (reporter.State, reporter.Shard);
        var reporterBefore = reporter.With(workerBefore);
        if (state.FeatureLevel < Level11.RepeatedHeartbeats || !IsFirstReportOfWrite(reporter, reporterBefore))
        {
            return shard;
        }

        // Most shards need no time, because their members have run since the shard was created.
        var updated = shard with { UnwrittenAtUnixMs = workerBefore.LastHeartbeatUnixMs };
        foreach (var member in state.GetReplicas(updated))
        {
            var mayReportZero = member is { Worker.HasFullSnapshots: true, AppliedIndex: 0 };
            if (mayReportZero && !CopyProof.WouldKnowOfAnyWrite(member) && HasRunSinceBeforeFirstWrite(member))
            {
                return updated;
            }
        }

        return shard;
    }

    private static bool IsFirstReportOfWrite(in Replica reporter, in Replica reporterBefore)
    {
        // The same process must have followed the log. A replica that has just started may report an old write.
        var hasFollowedEmptyLog = reporterBefore is
        {
            AppliedIndex: 0,
            Worker.UnreportedIndexes: not null,
            LeaderView: not 0,
            Reason: CopyReason.None,
        };
        return hasFollowedEmptyLog
            && reporter.ReportsIndex
            && CopyProof.GetHighestAppliedIndex(reporter.State, reporter.Shard, exceptId: reporter.WorkerId) == 0;
    }

    // The reporter's last 0 may have been a repeated heartbeat too, so the time excuses only one 0 of a leader. The
    // leader's next heartbeat is newer than the first write, and must have an index.
    private static Shard WithoutExcuseForZero(in Replica leader) =>
        leader is { AppliedIndex: 0, Shard.UnwrittenAtUnixMs: not null }
            ? leader.Shard with { UnwrittenAtUnixMs = null }
            : leader.Shard;

    // A node that hung may deliver a heartbeat after newer ones. So one report of 0 is no sign of a loss if the same
    // process has just reported an index. A second one is.
    private static bool MayHeartbeatBeOvertaken(in Replica replicaBefore) =>
        replicaBefore is { ReportsIndex: true, Shard.WasRestoredOrImported: false }
        && replicaBefore.State.FeatureLevel >= Level11.RepeatedHeartbeats;
}
