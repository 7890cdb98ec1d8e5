using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.SplitMerge;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>
/// Ends a freeze at an operator's request. Raises the assignments epoch, all shard epochs, the next worker id and the
/// next shard id, so that each exceeds the highest known value by a safety margin. As a result, workers do not reject
/// their assignment lists as stale, old routes do not look current, and no id is assigned twice. Each shard is also
/// updated with the members that its leader reported.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the cluster is not frozen, a backup is being
/// restored, the freeze belongs to an import, or an id or epoch would overflow. Unless forced, also rejected if data
/// may be lost: see <see cref="FreezeReview.Obstacles"/>.
/// </remarks>
/// <param name="Force">Ends the freeze even if data may be lost.</param>
public sealed record LeaveFreeze(bool Force) : Command
{
    private const ulong SafetyMargin = EpochBump.Increment;

    // The assignments epoch grows with every change in the cluster, so it needs a larger margin.
    private const ulong AssignmentsEpochMargin = 1UL << 40;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is not { } freeze)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.ClusterNotFrozen.With());
        }

        if (freeze.Import is not null)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition, MessageCode.FreezeEndsWithImport.With(freeze.Reason));
        }

        var review = FreezeReview.Of(draft, draft.AllShards, freeze, draft.IncomingBackup is not null);
        var ignoresObstacles = Force && draft.IncomingBackup is null;
        if (!review.Obstacles.IsEmpty && !ignoresObstacles)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.FreezeObstacles.With(
                    review.Obstacles.Aggregate((first, second) => MessageCode.TwoFreezeObstacles.With(first, second))));
        }

        var nextWorkerId = Math.Max(draft.NextWorkerId, freeze.SeenWorkerId + 1);
        var nextShardId = Math.Max(draft.NextShardId, freeze.SeenShardId + 1);
        if (FindOverflow(draft, freeze, nextWorkerId, nextShardId) is { } overflow)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.ClusterStaysFrozen.With(overflow));
        }

        // A restored state may show splits and merges as unfinished that the workers completed after the backup.
        var completedReshapes = CompletedReshapes.Find(draft, freeze);
        draft.LeaveFreeze(nextWorkerId + SafetyMargin, nextShardId + SafetyMargin, AssignmentsEpochMargin, Force);
        UpdateShards(draft, freeze);
        foreach (var reshape in completedReshapes)
        {
            ReshapeSteps.Complete(draft, reshape);
        }

        // Record that the freeze has ended, and how many seconds it lasted.
        draft.AddHistoryEntry(
            HistorySubject.Cluster,
            (Force ? MessageCode.ClusterThawedByForce : MessageCode.ClusterThawed).With(
                (draft.ClockUnixMs - freeze.SinceUnixMs) / 1000, review.ShardsWithDifferentMembers.Length, draft.NextWorkerId, draft.NextShardId));
        return CommandOutcome.Accepted();
    }

    private static CodedMessage? FindOverflow(PlacementDraft draft, ClusterFreeze freeze, ulong nextWorkerId, ulong nextShardId)
    {
        var highestEpoch = freeze.SeenShardEpoch;
        foreach (var shard in draft.AllShards)
        {
            highestEpoch = Math.Max(highestEpoch, shard.Epoch);
        }

        return EpochBump.FindOverflow(MessageCode.NextWorkerIdName.With(), nextWorkerId, uint.MaxValue)
            ?? EpochBump.FindOverflow(MessageCode.NextShardIdName.With(), nextShardId, uint.MaxValue)
            ?? EpochBump.FindOverflow(MessageCode.HighestShardEpochName.With(), highestEpoch, long.MaxValue);
    }

    private static void UpdateShards(PlacementDraft draft, ClusterFreeze freeze)
    {
        foreach (var id in draft.ShardIds)
        {
            var shard = draft.FindShard(id)!;
            if (shard is { Retiring: false, Reported: { } group })
            {
                shard = MembershipAdoption.Adopt(draft, shard, group);
            }

            // Clear what workers reported during the freeze.
            draft.Put(shard with
            {
                Epoch = Math.Max(shard.Epoch, freeze.SeenShardEpoch) + SafetyMargin,
                Published = null,
                Reported = null,
                ReportedEpochs = null,
                NamedLeaderId = null,
                ClaimedById = null,
            });
        }
    }
}
