namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Why a node saves a backup.</summary>
internal enum BackupKind
{
    /// <summary>The <c>-backup-interval</c> has passed.</summary>
    Scheduled,

    /// <summary>The placement changed between two scheduled backups. See <see cref="ExtraBackupTrigger"/>.</summary>
    Extra,
}
