using System.Globalization;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Remembers the backups that were once ahead of the cluster's state, because the nodes were reset to older data. Such
/// a backup may be the only record of the lost changes. The cluster soon reaches its log index and ids again, so a
/// hidden marker file beside it keeps it from being deleted.
/// </summary>
internal sealed class NewerBackups
{
    // A restore, and the end of a freeze, skip at least this many shard ids.
    private const ulong SkippedIdCount = 1 << 20;

    // The lowest shard id that the lost changes may have used, which is also the marker's content.
    private readonly Dictionary<string, ulong> firstLostIdByFile = new(StringComparer.Ordinal);

    /// <summary>Whether the backup must stay. Call <see cref="Review"/> first.</summary>
    public bool Contains(string file) => firstLostIdByFile.ContainsKey(file);

    /// <summary>Reads the markers of this node's backups, and marks those that are ahead of the state.</summary>
    /// <param name="backups">Backups of the state's cluster. None may have been taken after the state was read.</param>
    /// <param name="state">The cluster's current state.</param>
    public void Review(IEnumerable<BackupOutline> backups, PlacementSnapshot state)
    {
        foreach (var backup in backups)
        {
            var marker = GetMarkerPath(backup.Path);
            var isMarked = File.Exists(marker);
            if (!Contains(backup.Path) && (isMarked || IsAhead(backup, state)))
            {
                var markedId = isMarked ? ReadMarker(marker) : null;
                firstLostIdByFile[backup.Path] = markedId ?? Math.Min(backup.NextShardId, state.NextShardId);
            }

            if (Contains(backup.Path) && !isMarked)
            {
                WriteMarker(marker, firstLostIdByFile[backup.Path]);
            }
        }
    }

    /// <summary>Lists the files whose shard ids the state may give out again, newest first. Reads no file.</summary>
    public IEnumerable<string> ListUnskipped(PlacementSnapshot state) => firstLostIdByFile
        .Where(backup => state.NextShardId < backup.Value + SkippedIdCount)
        .Select(backup => backup.Key)
        .OrderDescending(StringComparer.Ordinal);

    /// <summary>Forgets the backups that were moved or deleted. Their markers stay, in case they come back.</summary>
    public void ForgetMissing()
    {
        foreach (var file in firstLostIdByFile.Keys.Where(file => !File.Exists(file)).ToList())
        {
            firstLostIdByFile.Remove(file);
        }
    }

    private static bool IsAhead(BackupOutline backup, PlacementSnapshot state)
    {
        var hasHigherCounters = backup.AppliedIndex > state.AppliedIndex
            || backup.NextWorkerId > state.NextWorkerId
            || backup.NextShardId > state.NextShardId;

        // A quick client may have got the backup's shard ids before the first review.
        return hasHigherCounters || state.Collections.Values.Any(collection =>
            collection.CreatedUnixMs > backup.ClockUnixMs && collection.Routes.ShardIds[0] < backup.NextShardId);
    }

    // Without ".jsonl" in its name, 'vectron-pd backup list' ignores the marker.
    private static string GetMarkerPath(string file) =>
        Path.Combine(Path.GetDirectoryName(file)!, $".{Path.GetFileNameWithoutExtension(file)}.keep");

    // A marker is empty if the volume was full.
    private static ulong? ReadMarker(string marker) =>
        ulong.TryParse(File.ReadAllText(marker), CultureInfo.InvariantCulture, out var id) ? id : null;

    private static void WriteMarker(string marker, ulong firstLostId)
    {
        try
        {
            // The marker is written in place, because even an empty one protects its backup.
            using var file = DurableFile.Create(marker, bufferSize: 0);
            file.Write(Encoding.ASCII.GetBytes(firstLostId.ToString(CultureInfo.InvariantCulture)));
            DurableFile.SynchronizeDirectory(Path.GetDirectoryName(Path.GetFullPath(marker))!);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The volume is full or read-only, which the next backup reports. The backup stays while this node runs,
            // and every review tries again.
        }
    }
}
