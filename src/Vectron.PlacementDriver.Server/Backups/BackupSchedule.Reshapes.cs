using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

// A split deletes its origin, and an older backup does not know the shards that then have the vectors. So the origin is
// sealed only after a node has saved them.
internal sealed partial class BackupSchedule
{
    // The next shard id of the last backup that was saved for a split or merge.
    private ulong savedNextShardId;

    private async Task SaveForReshapesAsync(BackupFolder backups, CancellationToken cancellationToken)
    {
        if (RecordReshapeBackup.FindAwaitedId(replication.Current) is not { } awaitedId)
        {
            return;
        }

        if (savedNextShardId < awaitedId)
        {
            await TrySaveAsync(BackupKind.Extra, state => SaveForReshapes(backups, state), cancellationToken);
        }

        if (savedNextShardId < awaitedId)
        {
            return;
        }

        try
        {
            var record = new RecordReshapeBackup(savedNextShardId);
            await replication.ProposeAsync(record, key: null, DateTime.MaxValue, cancellationToken);
        }
        catch (ReplicationException)
        {
            // There is no leader, which is reported elsewhere. The next run tries again.
        }
    }

    private bool SaveForReshapes(BackupFolder backups, PlacementSnapshot state)
    {
        if (!MaySave(state))
        {
            return false;
        }

        SaveExtra(backups, state);
        savedNextShardId = state.NextShardId;
        return true;
    }
}
