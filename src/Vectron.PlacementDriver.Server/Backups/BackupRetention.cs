using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Deletes a node's old backups. The node keeps a fixed number of scheduled backups, and keeps an extra backup until
/// the next backup of either <see cref="BackupKind">kind</see>. The newest intact scheduled backup always stays.
/// </summary>
internal static class BackupRetention
{
    private const int BlockBytes = 4096;

    /// <summary>Deletes the files that a new backup replaces. An extra backup replaces no scheduled one.</summary>
    /// <param name="files">The node's backups, newest first.</param>
    /// <param name="savedFile">The backup that was just saved. It is never deleted.</param>
    /// <param name="retainedCount">How many scheduled backups to keep, including the new backup.</param>
    public static void DeleteReplacedBackups(List<string> files, string savedFile, int retainedCount)
    {
        var oldFiles = files.FindAll(file => file != savedFile);
        oldFiles.FindAll(BackupFileNames.IsExtra).ForEach(File.Delete);
        if (!BackupFileNames.IsExtra(savedFile))
        {
            FindScheduledBeyond(oldFiles, keptCount: retainedCount - 1).ForEach(File.Delete);
        }
    }

    /// <summary>
    /// Makes room for a scheduled backup by deleting the files that it would replace anyway. The oldest scheduled
    /// backups are deleted first. If all of them must stay, the extra backup is deleted.
    /// </summary>
    /// <param name="oldFiles">The node's backups, newest first.</param>
    /// <param name="state">The state whose backup did not fit on the volume.</param>
    /// <param name="freeBytes">The room that is left on the volume.</param>
    /// <param name="retainedCount">How many scheduled backups to keep, including the new backup.</param>
    /// <returns>The number of deleted files.</returns>
    public static int MakeRoom(List<string> oldFiles, PlacementSnapshot state, long freeBytes, int retainedCount)
    {
        var filesToDelete = FindScheduledBeyond(oldFiles, keptCount: retainedCount - 1);
        if (filesToDelete.Count == 0 && MayDeleteExtras(oldFiles, state, freeBytes))
        {
            filesToDelete = oldFiles.FindAll(BackupFileNames.IsExtra);
        }

        filesToDelete.ForEach(File.Delete);
        return filesToDelete.Count;
    }

    private static List<string> FindScheduledBeyond(List<string> filesNewestFirst, int keptCount)
    {
        var scheduled = filesNewestFirst.FindAll(file => !BackupFileNames.IsExtra(file));
        var filesToDelete = scheduled.Skip(keptCount).ToList();
        if (filesToDelete.Count > 0 && scheduled.Find(BackupContent.IsIntact) is { } newestIntact)
        {
            _ = filesToDelete.Remove(newestIntact);
        }

        return filesToDelete;
    }

    private static bool MayDeleteExtras(List<string> files, PlacementSnapshot state, long freeBytes)
    {
        var extras = files.FindAll(BackupFileNames.IsExtra);
        if (extras.Count == 0)
        {
            return false;
        }

        var hasIntactScheduledBackup = files.Except(extras).Any(BackupContent.IsIntact);
        if (!hasIntactScheduledBackup)
        {
            return false;
        }

        // The extra backup has the newest state, so give it up only if the new backup will then fit.
        var freeBytesAfterDeletion = freeBytes + extras.Sum(GetSizeOnDisk);
        return freeBytesAfterDeletion >= SnapshotCodec.GetLength(state);
    }

    private static long GetSizeOnDisk(string file)
    {
        var blocksRoundedUp = (new FileInfo(file).Length + BlockBytes - 1) / BlockBytes;
        return blocksRoundedUp * BlockBytes;
    }
}
