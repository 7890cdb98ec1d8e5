using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Ends a learner's flag outside the steps of a move. A restored state may have missed the promotion. And a learner is
/// left without a move if a freeze adopts it, or if a rollback must keep its copy.
/// </summary>
internal static class LearnerReports
{
    /// <summary>Applies the translated member lists of a heartbeat, after its moves have taken their steps.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker senderBefore, RecordHeartbeat heartbeat)
    {
        var promotedCount = 0;
        foreach (var report in heartbeat.Memberships)
        {
            if (draft.FindShard(report.ShardId) is not { LearnerId: { } learnerId, Retiring: false } shard
                || !IsCurrent(draft, shard, heartbeat.WorkerId, report)
                || !shard.Replicas.Contains(learnerId)
                || !report.Members.Contains(learnerId))
            {
                continue;
            }

            if (report.HasVoter(learnerId))
            {
                Promote(draft, shard, learnerId);
            }
            else if (MayPromoteWithoutMove(draft, shard, senderBefore, promotedCount))
            {
                Promote(draft, shard, learnerId);
                promotedCount++;
            }
        }
    }

    private static bool IsCurrent(PlacementDraft draft, Shard shard, ulong senderId, ShardMembershipReport report) =>
        shard.LeaderId == senderId
        && draft.GetReplica(shard, senderId).ClaimsToLead
        && report.ConfigChangeId >= shard.ConfigChangeId;

    private static bool MayPromoteWithoutMove(PlacementDraft draft, Shard shard, Worker leaderBefore, int promotedCount)
    {
        var learner = draft.GetReplica(shard, shard.LearnerId!.Value);
        if (shard.Move is not null || IsSurplus(draft, shard, learner.WorkerId))
        {
            return false;
        }

        // No move tracks a goal for it. In a busy shard, only the leader's previous index is older than the learner's.
        var hasCaughtUp = learner.ReportsIndex
            ? learner.AppliedIndex >= draft.GetReplica(shard, leaderBefore).AppliedIndex
            : CopyProof.GetHighestAppliedIndex(draft, shard) == 0;
        return hasCaughtUp
            && Learners.FindObstacleToPromotion(draft, shard, learner.WorkerId) is null
            && NewVoterLimit.CountRoom(draft, draft.FindWorker(shard.LeaderId)!) > promotedCount;
    }

    // A trim will remove such a learner, after a scrub if it needs one. With a vote, it would only raise the majority.
    private static bool IsSurplus(PlacementDraft draft, Shard shard, ulong learnerId) =>
        shard.VoterCount >= shard.ReplicationFactor
        && shard.Replicas.All(id => id == learnerId || !draft.IsDead(shard, id))
        && (shard.NeedsScrub || draft.CopyRules.MayReplace(draft, shard, MoveKind.Trim, learnerId, target: null));

    private static void Promote(PlacementDraft draft, Shard shard, ulong learnerId)
    {
        draft.Put(shard with { LearnerId = null });
        draft.MarkHostListsChanged(shard, requiresAction: true);
        var message = MessageCode.LearnerPromoted.With(shard.Id, learnerId);
        draft.AddHistoryEntry(HistorySubject.Move, message, shardId: shard.Id, collection: shard.Collection);
    }
}
