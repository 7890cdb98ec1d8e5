using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Manages the backup files of one node: its scheduled backups, and the extra backup that it takes between them when
/// the placement changes. The folder may also hold other nodes' backups and unrelated files, so only files with this
/// node's name pattern are touched.
/// </summary>
/// <param name="path">The folder.</param>
/// <param name="nodeId">This node's id.</param>
/// <param name="createFile">Creates a file for writing; null to use the file system directly.</param>
internal sealed partial class BackupFolder(string path, ulong nodeId, Func<string, Stream>? createFile = null)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string UnfinishedSuffix = ".unfinished";
    private const string ExtraSuffix = ".extra.jsonl";
    private const int BufferBytes = 1 << 20;
    private const int BlockBytes = 4096;

    // The cluster's identity is on the second line of a backup. The first two lines are much shorter than this limit.
    private const int MaxHeaderBytes = 1 << 20;

    // The last line of a backup, which has the checksum, is shorter than this limit.
    private const int MaxFooterBytes = 256;

    // The bytes that the last failed backup wrote. This measures the available room better than the volume's free space
    // does, because it also reflects a quota.
    private long roomBytes;

    /// <summary>
    /// Returns the time of this node's newest scheduled backup of the given state or an earlier state; null if there is
    /// none. Backups with a time in the future do not count, because their age is unknown.
    /// </summary>
    public DateTimeOffset? FindNewestBackupTime(PlacementSnapshot state, DateTimeOffset now) => ListBackups(state, now)
        .Where(backup => backup.Time <= now && !IsExtra(backup.Path))
        .Select(backup => (DateTimeOffset?)backup.Time).FirstOrDefault();

    /// <summary>Whether a backup has the state's newest worker and its present assignments.</summary>
    public bool HasPlacementOf(PlacementSnapshot state, DateTimeOffset now) => ListBackups(state, now).Any(backup =>
        MatchTotals(backup.Path, totals => totals.GetProperty("nextWorkerId").GetUInt64() == state.NextWorkerId
            && totals.GetProperty("assignmentsEpoch").GetUInt64() == state.AssignmentsEpoch));

    /// <summary>Writes a backup to a temporary file, verifies it, and then renames it.</summary>
    /// <returns>The path of the backup.</returns>
    /// <exception cref="IOException">
    /// The backup cannot be written, or the file failed verification: its content differs from the state that was written.
    /// </exception>
    public string Save(PlacementSnapshot state, DateTimeOffset now, bool isExtra)
    {
        var cluster = state.Identity!;
        _ = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var time = now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
        var index = state.AppliedIndex.ToString(CultureInfo.InvariantCulture);
        var suffix = isExtra ? ExtraSuffix : ".jsonl";
        var file = Path.Combine(path, $"{time}-{GetOwnerName(cluster)}-index-{index}{suffix}");

        // The temporary file always has the same name, so a leftover from an earlier crash is deleted here.
        var temporaryPath = Path.Combine(path, $".{GetOwnerName(cluster)}{UnfinishedSuffix}");
        File.Delete(temporaryPath);
        try
        {
            using (var output = createFile?.Invoke(temporaryPath) ?? new FileStream(temporaryPath, CreatePrivateFileOptions()))
            {
                SnapshotCodec.Write(state, output);
                output.Flush();
            }

            VerifyFile(temporaryPath, state);
            File.Move(temporaryPath, file, overwrite: true);
            return file;
        }
        catch
        {
            roomBytes = new FileInfo(temporaryPath) is { Exists: true } unfinished ? unfinished.Length : 0;
            File.Delete(temporaryPath);
            throw;
        }
    }

    /// <summary>Deletes the files that a new backup replaces. An extra backup replaces no scheduled one.</summary>
    /// <param name="state">The state that was just saved.</param>
    /// <param name="now">The time at which it was saved.</param>
    /// <param name="savedPath">The backup that was just saved. It is never deleted.</param>
    /// <param name="retainedCount">How many scheduled backups to keep, including the new backup.</param>
    public void DeleteOldBackups(PlacementSnapshot state, DateTimeOffset now, string savedPath, int retainedCount)
    {
        var files = ListDeletableFiles(state, now).FindAll(file => file != savedPath);
        files.FindAll(IsExtra).ForEach(File.Delete);
        if (!IsExtra(savedPath))
        {
            FindSurplus(files, retainedCount).ForEach(File.Delete);
        }
    }

    /// <summary>
    /// Makes room for a scheduled backup by deleting the files that it would replace anyway. The backups beyond the
    /// retained count are deleted first. If there are none, the extra backup is deleted. An intact backup always stays.
    /// </summary>
    /// <returns>The number of deleted files.</returns>
    public int MakeRoom(PlacementSnapshot state, DateTimeOffset now, int retainedCount)
    {
        var files = ListDeletableFiles(state, now);
        var surplus = FindSurplus(files, retainedCount);

        if (surplus.Count == 0 && MayDeleteExtras(files, state))
        {
            surplus = files.FindAll(IsExtra);
        }

        surplus.ForEach(File.Delete);
        return surplus.Count;
    }

    private bool MayDeleteExtras(List<string> files, PlacementSnapshot state)
    {
        var extras = files.FindAll(IsExtra);
        if (extras.Count == 0 || !files.Except(extras).Any(IsIntact))
        {
            return false;
        }

        // Delete the extra backup only if the new backup will then fit, because the extra backup has the newest state.
        return roomBytes + extras.Sum(GetSizeOnDisk) >= SnapshotCodec.GetLength(state);
    }

    private static bool IsExtra(string file) => file.EndsWith(ExtraSuffix, StringComparison.Ordinal);

    private static long GetSizeOnDisk(string file) =>
        (new FileInfo(file).Length + BlockBytes - 1) / BlockBytes * BlockBytes;

    // Returns the oldest scheduled backups that would exceed retainedCount once a new backup is added. The newest
    // intact backup is never returned. The files must be sorted newest first.
    private static List<string> FindSurplus(List<string> files, int retainedCount)
    {
        var scheduled = files.FindAll(file => !IsExtra(file));
        var surplus = scheduled.Skip(retainedCount - 1).ToList();
        if (surplus.Count > 0 && scheduled.Find(IsIntact) is { } newestIntact)
        {
            _ = surplus.Remove(newestIntact);
        }

        return surplus;
    }

    private List<string> ListDeletableFiles(PlacementSnapshot state, DateTimeOffset now) =>
    [
        .. ListBackups(state, now)
            .Select(backup => backup.Path)
            .Where(file => BelongsTo(file, state.Identity!) && !HasNewerIds(file, state)),
    ];

    // Ids never go back, so a backup with newer ids shows that the cluster was reset to older data. Such a backup must
    // be kept. Its log index alone does not reveal the reset, because the reset cluster may reach that index again.
    private static bool HasNewerIds(string file, PlacementSnapshot state) => MatchTotals(file, totals =>
        totals.GetProperty("nextWorkerId").GetUInt64() > state.NextWorkerId
        || totals.GetProperty("nextShardId").GetUInt64() > state.NextShardId);

    // Whether the last line has the SHA-256 of all lines before it.
    private static bool IsIntact(string file)
    {
        using var input = File.OpenRead(file);
        var buffer = new byte[BufferBytes];
        var tail = buffer.AsSpan(0, (int)Math.Min(input.Length, MaxFooterBytes));
        input.Position = input.Length - tail.Length;
        input.ReadExactly(tail);
        var footerStart = tail.TrimEnd((byte)'\n').LastIndexOf((byte)'\n') + 1;
        var footer = tail[footerStart..].ToArray();

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        input.Position = 0;
        var remaining = input.Length - footer.Length;
        while (remaining > 0)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(remaining, buffer.Length));
            input.ReadExactly(part);
            hash.AppendData(part);
            remaining = input.Length - footer.Length - input.Position;
        }

        // The last line ends with the quoted hash and two closing braces.
        return Encoding.UTF8.GetString(footer).Contains($"\"{Convert.ToHexStringLower(hash.GetCurrentHash())}\"}}}}", StringComparison.Ordinal);
    }

    // Only compares hashes. Loading the state from the file would double the node's memory use.
    private static void VerifyFile(string file, PlacementSnapshot state)
    {
        using var input = File.OpenRead(file);
        if (Convert.ToHexStringLower(SHA256.HashData(input)) != SnapshotCodec.ComputeHash(state))
        {
            throw new IOException($"{file} failed verification: its content differs from the state that was written");
        }
    }

    private static bool BelongsTo(string file, ClusterIdentity cluster) =>
        MatchTotals(file, totals => totals.GetProperty("identity").GetProperty("uid").ValueEquals(cluster.Uid));

    // Tests the object "totals" on the second line of a backup. An unreadable file does not match.
    private static bool MatchTotals(string file, Func<JsonElement, bool> matches)
    {
        try
        {
            using var input = File.OpenRead(file);
            var buffer = new byte[Math.Min(input.Length, MaxHeaderBytes)];
            input.ReadExactly(buffer);
            var reader = new Utf8JsonReader(buffer.AsSpan(Array.IndexOf(buffer, (byte)'\n') + 1));
            return matches(JsonElement.ParseValue(ref reader).GetProperty("totals"));
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException or FormatException
            or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    // A backup holds the whole state, so other users must not read it. A write returns only when its data is on disk.
    private static FileStreamOptions CreatePrivateFileOptions()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = BufferBytes,
            Options = FileOptions.WriteThrough,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return options;
    }

    private string GetOwnerName(ClusterIdentity cluster) =>
        string.Create(CultureInfo.InvariantCulture, $"cluster-{cluster.Number}-{cluster.Uid}-node-{nodeId}");

    // Returns the newest backup first. Sorts by log index rather than by time, because the clock may have been wrong.
    // Omits backups with a higher index than the state's. They show that the cluster was reset to older data, and may
    // be the only record of the lost changes.
    private IEnumerable<(string Path, DateTimeOffset Time, long Index)> ListBackups(PlacementSnapshot state, DateTimeOffset now)
    {
        var backups = new List<(string Path, DateTimeOffset Time, long Index)>();
        foreach (var file in Directory.Exists(path) ? Directory.EnumerateFiles(path) : [])
        {
            var match = FileNameRegex().Match(Path.GetFileName(file));
            if (match.Groups["owner"].Value != GetOwnerName(state.Identity!))
            {
                continue;
            }

            var culture = CultureInfo.InvariantCulture;
            var hasTime = DateTimeOffset.TryParseExact(
                match.Groups["time"].Value, TimeFormat, culture, DateTimeStyles.AssumeUniversal, out var time);
            var hasIndex = long.TryParse(match.Groups["index"].Value, culture, out var index);
            if (hasTime && hasIndex && index <= state.AppliedIndex)
            {
                backups.Add((file, time, index));
            }
        }

        // Among backups of the same index, those with a time in the future come last.
        return backups.OrderByDescending(backup => backup.Index)
            .ThenBy(backup => backup.Time > now)
            .ThenByDescending(backup => backup.Time);
    }

    [GeneratedRegex(@"^(?<time>[0-9T]+Z)-(?<owner>.+)-index-(?<index>[0-9]+)(\.extra)?\.jsonl\z")]
    private static partial Regex FileNameRegex();
}
