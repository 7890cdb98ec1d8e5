using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Remembers the backups that were once ahead of the cluster's state, because the nodes were reset to older data. Such
/// a backup may be the only record of the lost changes. The cluster soon reaches its log index again, so a hidden
/// marker file beside it keeps it from being deleted.
/// </summary>
internal sealed class NewerBackups
{
    private readonly Dictionary<string, BackupOutline> backupsByFile = new(StringComparer.Ordinal);

    /// <summary>The backups that were ahead. Call <see cref="Review"/> first.</summary>
    public IReadOnlyCollection<BackupOutline> All => backupsByFile.Values;

    /// <summary>Whether the backup must stay. Call <see cref="Review"/> first.</summary>
    public bool Contains(string file) => backupsByFile.ContainsKey(file);

    /// <summary>Reads the markers of this node's backups, and marks those that are ahead of the state.</summary>
    /// <param name="backups">Backups of the state's cluster. None may have been taken after the state was read.</param>
    /// <param name="state">The cluster's current state.</param>
    public void Review(IEnumerable<BackupOutline> backups, PlacementSnapshot state)
    {
        foreach (var backup in backups)
        {
            var marker = GetMarkerPath(backup.Path);
            if (File.Exists(marker))
            {
                backupsByFile[backup.Path] = backup;
            }
            else if (Contains(backup.Path) || IsAhead(backup, state))
            {
                backupsByFile[backup.Path] = backup;
                WriteMarker(marker);
            }
        }
    }

    /// <summary>Lists the files that no operator has dealt with yet, newest first. Reads no file.</summary>
    public IEnumerable<string> ListUnhandled(PlacementSnapshot state) => All
        .Where(backup => !HasFreezeEndedSince(backup, state))
        .Select(backup => backup.Path)
        .OrderDescending(StringComparer.Ordinal);

    /// <summary>Forgets the backups that were moved or deleted. Their markers stay, in case they come back.</summary>
    public void ForgetMissing()
    {
        foreach (var file in backupsByFile.Keys.Where(file => !File.Exists(file)).ToList())
        {
            backupsByFile.Remove(file);
        }
    }

    // Only an operator ends a freeze, and that raises the assignments epoch to the cluster's clock in microseconds.
    private static bool HasFreezeEndedSince(BackupOutline backup, PlacementSnapshot state) =>
        state.AssignmentsEpoch >= (ulong)backup.ClockUnixMs * TimeSpan.MicrosecondsPerMillisecond;

    private static bool IsAhead(BackupOutline backup, PlacementSnapshot state)
    {
        var hasHigherCounters = backup.AppliedIndex > state.AppliedIndex
            || backup.NextWorkerId > state.NextWorkerId
            || backup.NextShardId > state.NextShardId;

        // Another node may have skipped or given out the backup's shard ids before this node's first review.
        return hasHigherCounters
            || IdRange.Contains(state.SkippedShardIds, backup.LastShardId)
            || state.Collections.Values.Any(collection =>
                collection.CreatedUnixMs > backup.ClockUnixMs && collection.Routes.ShardIds[0] < backup.NextShardId);
    }

    // Without ".jsonl" in its name, 'vectron-pd backup list' ignores the marker.
    private static string GetMarkerPath(string file) =>
        Path.Combine(Path.GetDirectoryName(file)!, $".{Path.GetFileNameWithoutExtension(file)}.keep");

    private static void WriteMarker(string marker)
    {
        try
        {
            DurableFile.Create(marker, bufferSize: 0).Dispose();
            DurableFile.SynchronizeDirectory(Path.GetDirectoryName(Path.GetFullPath(marker))!);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The volume is full or read-only, which the next backup reports. The backup stays while this node runs,
            // and every review tries again.
        }
    }
}
