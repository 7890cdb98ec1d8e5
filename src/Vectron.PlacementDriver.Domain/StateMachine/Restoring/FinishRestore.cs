using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Restoring;

/// <summary>
/// Completes a restore once all parts have arrived. The backup's state replaces this cluster's, with every counter and
/// epoch raised (see <see cref="EpochBump"/>). The cluster keeps its identity, its nodes and the outcomes of its
/// recent writes. It stays frozen until an operator ends the freeze. The command returns the cluster number that is
/// stored in the backup.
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
        var error = backup is null ? readError : BackupCheck.Validate(backup);
        if (backup is null || error is not null)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.BackupCannotBeRestored.With(error!));
        }

        var (raisedState, overflow) = EpochBump.Apply(backup, draft.CurrentRevision);
        if (raisedState is null)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, MessageCode.BackupCannotBeRestored.With(overflow!));
        }

        Install(draft, raisedState, backup);
        return CommandOutcome.Accepted(backup.Identity?.Number ?? 0);
    }

    private CodedMessage? FindObstacle(PlacementDraft draft) => draft.IncomingBackup!.Parts.Length != Parts
        ? MessageCode.RestorePartsMissing.With(draft.IncomingBackup.Parts.Length, Parts)
        : RestoreRule.FindObstacle(draft);

    private static void Install(PlacementDraft draft, PlacementSnapshot raisedState, PlacementSnapshot backup)
    {
        // ReplaceWith overwrites the incoming backup, the freeze and the id counters, so read them first.
        var reason = draft.IncomingBackup!.Reason;
        var previousFreeze = draft.Freeze;
        var rerankersWithTakenIds =
            backup.Rerankers.Values.Where(each => RestoreRule.IsRerankerIdTaken(draft, each.Id)).ToList();
        draft.ReplaceWith(raisedState);
        rerankersWithTakenIds.ForEach(draft.RemoveReranker);
        if (backup.FeatureLevel < FeatureLevels.CopyReasons && draft.FeatureLevel >= FeatureLevels.CopyReasons)
        {
            Level4Upgrade.ConvertToReasons(draft);
        }

        // The Seen* values are the highest ids and epoch that workers have reported, but that the state did not know.
        // The backup has such values too if it was taken during a freeze.
        var freeze = new ClusterFreeze
        {
            SinceUnixMs = draft.ClockUnixMs,
            Reason = draft.ToStoredForm(DeclareRestore.CreateFreezeReason(reason)),
            SeenWorkerId = Math.Max(previousFreeze?.SeenWorkerId ?? 0, backup.Freeze?.SeenWorkerId ?? 0),
            SeenShardId = Math.Max(previousFreeze?.SeenShardId ?? 0, backup.Freeze?.SeenShardId ?? 0),
            SeenShardEpoch = Math.Max(previousFreeze?.SeenShardEpoch ?? 0, backup.Freeze?.SeenShardEpoch ?? 0),
            EpochsRaisedBy = draft.FeatureLevel >= FeatureLevels.RestoredRoutes
                ? EpochBump.Increment + (backup.Freeze?.EpochsRaisedBy ?? 0)
                : null,
        };
        draft.SetFreeze(freeze with
        {
            // Reset an id to 0 (none) if the backup knows the id: it was unknown only to the empty cluster.
            SeenWorkerId = freeze.SeenWorkerId >= backup.NextWorkerId ? freeze.SeenWorkerId : 0,
            SeenShardId = freeze.SeenShardId >= backup.NextShardId ? freeze.SeenShardId : 0,
        });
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
}
