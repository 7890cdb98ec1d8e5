using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>The counters of a backup that is ahead of its cluster, whose nodes were reset to older data.</summary>
/// <remarks>
/// The cluster skips these ids only when it needs the next shard id. Until then, workers that run the lost shards
/// still show a later state, and so freeze the cluster.
/// </remarks>
/// <param name="NextWorkerId">The backup's next worker id.</param>
/// <param name="NextShardId">The backup's next shard id.</param>
internal sealed record NewerBackupIds(ulong NextWorkerId, ulong NextShardId)
{
    /// <summary>Whether a cluster has skipped these ids, or knows that it must.</summary>
    public bool AreCoveredBy(ulong nextShardId, NewerBackupIds? recorded)
    {
        var areSkipped = nextShardId >= NextShardId + EpochBump.Increment;
        var areRecorded = recorded is not null
            && recorded.NextWorkerId >= NextWorkerId
            && recorded.NextShardId >= NextShardId;
        return areSkipped || areRecorded;
    }

    /// <summary>Skips the recorded ids, and a margin for those that were given out after the backup.</summary>
    public static void SkipIfRecorded(PlacementDraft draft)
    {
        if (draft.NewerBackupIds is not { } backup)
        {
            return;
        }

        draft.SetNewerBackupIds(null);
        if (backup.AreCoveredBy(draft.NextShardId, recorded: null))
        {
            // The end of a freeze has skipped them meanwhile.
            return;
        }

        var margin = FreezeMargins.GetIdMargin(draft);
        draft.SkipIds(
            Math.Max(draft.NextWorkerId, backup.NextWorkerId) + margin,
            Math.Max(draft.NextShardId, backup.NextShardId) + margin);
        draft.AddHistoryEntry(
            HistorySubject.Cluster, MessageCode.BackupIdsSkipped.With(draft.NextWorkerId, draft.NextShardId));
    }
}
