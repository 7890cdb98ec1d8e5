using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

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
    private const int MaxNamedCollections = 10;

    /// <summary>True to end it even if that deletes a collection which was split after the backup; else null.</summary>
    public bool? AcceptsLoss { get; init; }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        AcceptsLoss is null ? base.GetRequiredFeatureLevel() : Level13.GuardedSplits;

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

        var isRestoring = draft.IncomingBackup is not null;
        var review = FreezeReview.Of(draft, draft.AllShards, freeze, isRestoring);

        // A restore in progress is the one obstacle that Force cannot override.
        var ignoresObstacles = Force && !isRestoring;
        if (!review.Obstacles.IsEmpty && !ignoresObstacles)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, DescribeObstacles(review));
        }

        if (AcceptsLoss != true && ReplacedCollections.Find(draft, draft.AllShards, freeze) is [_, ..] names)
        {
            var shownNames = string.Join(", ", names.Take(MaxNamedCollections).Select(name => QuotedText.Of(name)));
            var reason = MessageCode.ThawWouldDeleteCollections.With(names.Length, shownNames);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, reason);
        }

        var (nextWorkerId, nextShardId) = FreezeMargins.GetIdsAboveAllSeen(draft);
        var idMargin = FreezeMargins.GetIdMargin(draft);
        if (FindOverflow(draft, freeze, nextWorkerId, nextShardId, idMargin) is { } overflow)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.ClusterStaysFrozen.With(overflow));
        }

        // A restored state may show splits and merges as unfinished that the workers completed after the backup.
        // Find them now, because the evidence is in the reports that UpdateShards clears.
        var completedReshapes = CompletedReshapes.Find(draft, freeze);
        draft.RaiseCountersAfterFreeze(nextWorkerId + idMargin, nextShardId + idMargin, discardsLostShards: Force);
        draft.EndFreeze();
        UpdateShards(draft, freeze);
        foreach (var reshape in completedReshapes)
        {
            ReshapeSteps.Complete(draft, reshape);
        }

        foreach (var reshape in draft.Reshapes.Values.Where(reshape => reshape.Traces is not null))
        {
            var traces = ReshapeTraces.Of(draft.FindShard(reshape.Id)!, draft.FindShard(reshape.Successors[0])!);
            draft.Put(reshape with { Traces = traces });
        }

        var code = Force ? MessageCode.ClusterThawedByForce : MessageCode.ClusterThawed;
        var frozenSeconds = (draft.ClockUnixMs - freeze.SinceUnixMs) / 1000;
        var differingShardCount = review.ShardsWithDifferentMembers.Length;
        var message = code.With(frozenSeconds, differingShardCount, draft.NextWorkerId, draft.NextShardId);
        draft.AddHistoryEntry(HistorySubject.Cluster, message);
        return CommandOutcome.Accepted();
    }

    private static CodedMessage DescribeObstacles(FreezeReview review)
    {
        var joined = review.Obstacles.Aggregate((earlier, next) => MessageCode.TwoFreezeObstacles.With(earlier, next));
        return MessageCode.FreezeObstacles.With(joined);
    }

    // Checks that the next ids and the shard epochs have room for their margins. Names the first that has none, if any.
    private static CodedMessage? FindOverflow(
        PlacementDraft draft, ClusterFreeze freeze, ulong nextWorkerId, ulong nextShardId, ulong idMargin)
    {
        var highestEpoch = freeze.SeenShardEpoch;
        foreach (var shard in draft.AllShards)
        {
            highestEpoch = Math.Max(highestEpoch, shard.Epoch);
        }

        return EpochBump.FindOverflow(MessageCode.NextWorkerIdName.With(), nextWorkerId, uint.MaxValue, idMargin)
            ?? EpochBump.FindOverflow(MessageCode.NextShardIdName.With(), nextShardId, uint.MaxValue, idMargin)
            ?? EpochBump.FindOverflow(MessageCode.HighestShardEpochName.With(), highestEpoch, long.MaxValue);
    }

    private static void UpdateShards(PlacementDraft draft, ClusterFreeze freeze)
    {
        foreach (var id in draft.ShardIds)
        {
            var shard = draft.FindShard(id)!;
            if (!shard.Retiring)
            {
                shard = RouteGrace.AfterFreeze(draft, MembershipAdoption.AdoptIfReported(draft, shard));
            }

            draft.Put(shard with
            {
                Epoch = Math.Max(shard.Epoch, freeze.SeenShardEpoch) + EpochBump.Increment,

                // Gateways get the raised epoch, not an older one.
                Published = null,

                // The state may have missed why the shard has surplus replicas.
                IsSurplusFromMove = null,

                // Clear what workers reported during the freeze.
                Reported = null,
                ReportedEpochs = null,
                NamedLeaderId = null,
                ClaimedById = null,
            });
        }
    }
}
