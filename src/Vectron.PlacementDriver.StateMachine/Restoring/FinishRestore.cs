using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Completes a restore once all parts have arrived. The backup's state replaces this cluster's, with every counter and
/// epoch raised (see <see cref="EpochBump"/>). The cluster keeps its identity, its nodes, its feature level and the
/// outcomes of its recent writes. It stays frozen until an operator ends the freeze. The command returns the cluster
/// number that is stored in the backup.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the given restore is not in progress, parts are
/// missing, the cluster is not new, or the bytes are not a valid backup.
/// </remarks>
/// <param name="RestoreId">The id that <see cref="BeginRestore"/> returned.</param>
/// <param name="Parts">How many parts there are.</param>
/// <param name="Sha256">SHA-256 of the bytes of all parts, in lower-case hex.</param>
public sealed record FinishRestore(ulong RestoreId, int Parts, string Sha256) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.ValidateHex("sha256", Sha256, digits: 64);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (RestoreRule.RejectUnlessInProgress(draft.IncomingBackup, RestoreId) is { } refusal)
        {
            return refusal;
        }

        if (FindObstacle(draft) is { } obstacle)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle);
        }

        var (backup, readError) = IncomingBackupReader.Read(draft.IncomingBackup!, Sha256, draft.FeatureLevel);
        if (backup is null)
        {
            return RejectBackup(readError!);
        }

        if (BackupCheck.Validate(backup) is { } inconsistency)
        {
            return RejectBackup(inconsistency);
        }

        var (raisedState, overflow) = EpochBump.Apply(backup, draft.CurrentRevision);
        if (raisedState is null)
        {
            return RejectBackup(overflow!);
        }

        Install(draft, raisedState, backup);
        return CommandOutcome.Accepted(backup.Identity?.Number ?? 0);
    }

    private CodedMessage? FindObstacle(PlacementDraft draft)
    {
        var receivedParts = draft.IncomingBackup!.Parts.Length;
        if (receivedParts != Parts)
        {
            return MessageCode.RestorePartsMissing.With(receivedParts, Parts);
        }

        return RestoreRule.FindObstacleToRealRestore(draft);
    }

    private static CommandOutcome RejectBackup(CodedMessage problem) =>
        CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.BackupCannotBeRestored.With(problem));

    // The raised state becomes the cluster's state. The backup supplies the counters as they were before the raise.
    private static void Install(PlacementDraft draft, PlacementSnapshot raisedState, PlacementSnapshot backup)
    {
        var clusterLevel = draft.FeatureLevel;

        // ReplaceWith overwrites the incoming backup, the freeze and the id counters, so read them first.
        var operatorReason = draft.IncomingBackup!.Reason;
        var previousFreeze = draft.Freeze;
        var collidingRerankers =
            backup.Rerankers.Values.Where(each => RerankerIdCollision.Exists(draft, each.Id)).ToList();
        draft.ReplaceWith(raisedState);

        // Rerankers may have registered here before the restore, and got ids that the backup uses too. The backup's
        // rerankers with those ids are dropped, and will register again.
        collidingRerankers.ForEach(draft.RemoveReranker);

        Level4Upgrade.ConvertRestoredCopies(draft, backup.FeatureLevel, clusterLevel);
        Level12Upgrade.Convert(draft, backup.FeatureLevel);
        SearchOnlyChecks.ForgetAll(draft);
        draft.SetFreeze(CreateFreeze(draft, backup, previousFreeze, operatorReason));
        draft.AddHistoryEntry(
            HistorySubject.Cluster,
            MessageCode.ClusterRestored.With(
                backup.Identity?.Number ?? 0,
                backup.Identity?.Uid ?? "",
                backup.Revision,
                raisedState.Workers.Count,
                raisedState.Collections.Count,
                raisedState.Shards.Count,
                EpochBump.Increment));
    }

    private static ClusterFreeze CreateFreeze(
        PlacementDraft draft, PlacementSnapshot backup, ClusterFreeze? previousFreeze, string operatorReason)
    {
        // A freeze records the highest unknown ids and epoch that workers have reported, or 0 for none. Two freezes
        // are merged here: this cluster's previous one, and the backup's if it was taken while frozen.
        var seenWorkerId = Math.Max(previousFreeze?.SeenWorkerId ?? 0, backup.Freeze?.SeenWorkerId ?? 0);
        var seenShardId = Math.Max(previousFreeze?.SeenShardId ?? 0, backup.Freeze?.SeenShardId ?? 0);
        var seenShardEpoch = Math.Max(previousFreeze?.SeenShardEpoch ?? 0, backup.Freeze?.SeenShardEpoch ?? 0);
        return new ClusterFreeze
        {
            SinceUnixMs = draft.ClockUnixMs,
            Reason = draft.ToStoredForm(DeclareRestore.CreateFreezeReason(operatorReason)),
            SeenWorkerId = KeepIfStillUnknown(seenWorkerId, backup.NextWorkerId),
            SeenShardId = KeepIfStillUnknown(seenShardId, backup.NextShardId),
            // Unlike an id, the epoch cannot be checked against the backup: the freeze does not record its shard.
            SeenShardEpoch = seenShardEpoch,
            EpochsRaisedBy = GetTotalEpochIncrease(draft.FeatureLevel, backup),
        };
    }

    // The empty cluster knew no ids at all. An id stays unknown only if the backup has not issued it either.
    private static ulong KeepIfStillUnknown(ulong seenId, ulong nextIdInBackup)
    {
        var isKnownToBackup = seenId < nextIdInBackup;
        return isKnownToBackup ? 0 : seenId;
    }

    private static ulong? GetTotalEpochIncrease(int clusterLevel, PlacementSnapshot backup)
    {
        if (clusterLevel < Level6.RestoredRoutes)
        {
            // A freeze of an earlier level does not store the increase.
            return null;
        }

        var increaseByEarlierRestores = backup.Freeze?.EpochsRaisedBy ?? 0;
        return EpochBump.Increment + increaseByEarlierRestores;
    }
}
