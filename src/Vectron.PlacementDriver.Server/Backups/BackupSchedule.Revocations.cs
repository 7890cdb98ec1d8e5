using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

// A freeze stops all other backups. But an empty cluster learns of a revocation only from a backup, so that one is
// taken. The frozen state is probably outdated, so it replaces no other backup.
internal sealed partial class BackupSchedule
{
    // The last list that needed no further backup, and when another one was first seen.
    private ImmutableArray<Revocation>? savedRevocations;
    private long? unsavedRevocationTimestamp;

    private async Task SaveRevocationsOfFreezeAsync(BackupFolder backups, CancellationToken cancellationToken)
    {
        var current = replication.Current;
        if (current.Freeze is null || current.Revocations == savedRevocations || RestoreRule.IsUnused(current))
        {
            unsavedRevocationTimestamp = null;
            return;
        }

        unsavedRevocationTimestamp ??= time.GetTimestamp();
        if (time.GetElapsedTime(unsavedRevocationTimestamp.Value) >= ExtraBackupTrigger.BurstDelay)
        {
            await TrySaveAsync(BackupKind.Extra, state => SaveRevocations(backups, state), cancellationToken);
        }
    }

    private bool SaveRevocations(BackupFolder backups, PlacementSnapshot state)
    {
        var isNeeded = state.Freeze is not null && !gate.IsClosed && backups.LacksRevocationsOf(state);
        if (isNeeded)
        {
            var file = SaveMakingRoom(backups, state, time.GetUtcNow(), BackupKind.Extra);
            Log.SavedExtra(logger, file, state.Revision);
        }

        savedRevocations = state.Revocations;
        unsavedRevocationTimestamp = null;
        return isNeeded;
    }
}
