using System.Globalization;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>A worker's working folder, with its data and the log of all its starts.</summary>
internal sealed partial class WorkerHome(string folder, int workerId)
{
    /// <summary>The name of the log in the folder.</summary>
    public const string LogName = "log";

    private const int MaxQuoteLength = 300;

    public string Folder => folder;

    public string DataPath => Path.Combine(folder, "data");

    public string TempPath => Path.Combine(folder, "tmp");

    public string LogPath => Path.Combine(folder, LogName);

    private string RaftPath => Path.Combine(DataPath, $"node-{workerId}");

    private string HiddenRaftPath => Path.Combine(folder, "hidden-raft-logs");

    public static WorkerHome Create(string labFolder, int workerId)
    {
        var home = new WorkerHome(Path.Combine(labFolder, $"worker-{workerId}"), workerId);
        Directory.CreateDirectory(home.TempPath);
        File.WriteAllText(home.LogPath, "");

        // Without this file, the worker would load the user's, which is beside its program.
        File.WriteAllText(Path.Combine(home.Folder, ".env.worker"), "");
        return home;
    }

    public bool LogContains(string text) =>
        File.ReadLines(LogPath).Any(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>
    /// Returns ": " and the log's first panic, or else its last line. An empty log gives an empty text.
    /// </summary>
    public string QuoteLog()
    {
        var line = File.ReadLines(LogPath).FirstOrDefault(PanicRegex().IsMatch)
            ?? File.ReadLines(LogPath).LastOrDefault(line => !string.IsNullOrWhiteSpace(line));
        return line is null ? "" : $": {line[..Math.Min(line.Length, MaxQuoteLength)]}";
    }

    /// <summary>Removes folders from the data directory, if they exist.</summary>
    public void Remove(params string[] names)
    {
        foreach (var path in names.Select(name => Path.Combine(DataPath, name)).Where(Directory.Exists))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    /// <summary>Removes the whole data directory, as if its volume were not mounted.</summary>
    public void RemoveAll() => Remove("");

    /// <summary>Moves the Raft logs out of the data directory. A start with another -node-id misses them too.</summary>
    public void HideRaftLogs() => Directory.Move(RaftPath, HiddenRaftPath);

    /// <summary>Puts the hidden Raft logs back, in place of any newer ones.</summary>
    public void RestoreRaftLogs()
    {
        Remove(Path.GetFileName(RaftPath));
        Directory.Move(HiddenRaftPath, RaftPath);
    }

    public int CountSealedSegments(ulong shard) =>
        ListEntries(Path.Combine(DataPath, $"shard-{shard}", "segments"), depth: 2)
            .Count(path => path.EndsWith("meta.json", StringComparison.Ordinal));

    /// <summary>Returns the log indexes of a shard's complete snapshots, in ascending order.</summary>
    /// <remarks>They are in node-N/HOST/DEPLOYMENT/snapshot-part-P/snapshot-SHARD-WORKER/snapshot-INDEX.</remarks>
    public IEnumerable<ulong> ListSnapshots(ulong shard) =>
        ListEntries(RaftPath, depth: 5)
            .Where(path => Path.GetFileName(Path.GetDirectoryName(path)) == $"snapshot-{shard}-{workerId}")
            .Where(path => SnapshotRegex().IsMatch(path))
            .Where(path => !File.Exists(Path.Combine(path, "dragonboat.snapshot.message")))
            .Select(path => ulong.Parse(path[^16..], NumberStyles.HexNumber, CultureInfo.InvariantCulture))
            .Order();

    private static IEnumerable<string> ListEntries(string folder, int depth)
    {
        try
        {
            return depth == 1
                ? Directory.GetFileSystemEntries(folder)
                : Directory.GetDirectories(folder).SelectMany(child => ListEntries(child, depth - 1));
        }
        catch (DirectoryNotFoundException)
        {
            // The worker creates, renames and deletes these folders while they are listed.
            return [];
        }
    }

    [GeneratedRegex("^(panic|fatal error): ")]
    private static partial Regex PanicRegex();

    [GeneratedRegex("snapshot-[0-9A-F]{16}$")]
    private static partial Regex SnapshotRegex();
}
