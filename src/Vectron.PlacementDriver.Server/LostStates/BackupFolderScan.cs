using System.Collections.Concurrent;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>Runs the scans of this node's <c>-backup-dir</c> one at a time, and logs each problem once.</summary>
/// <param name="directory">The folder; null if the node has none.</param>
/// <param name="time">The clock.</param>
/// <param name="logProblem">Logs a path and what is wrong with it.</param>
internal sealed class BackupFolderScan(string? directory, TimeProvider time, Action<string, string> logProblem)
{
    private readonly Lock sync = new();
    private readonly ConcurrentDictionary<string, bool> loggedProblems = new(StringComparer.Ordinal);
    private Task scan = Task.CompletedTask;
    private long? scanTimestamp;

    /// <summary>
    /// Reads the folder, unless a scan is running or began within the given time. The scan has a thread of its own,
    /// because a network volume can hang.
    /// </summary>
    public Task RunAsync(TimeSpan maxAge, Action<string> read)
    {
        if (directory is null)
        {
            return Task.CompletedTask;
        }

        lock (sync)
        {
            var isFresh = scanTimestamp is { } timestamp && time.GetElapsedTime(timestamp) < maxAge;
            if (scan.IsCompleted && !isFresh)
            {
                scanTimestamp = time.GetTimestamp();
                scan = DedicatedThread.Run(() => Run(directory, read));
            }

            return scan;
        }
    }

    /// <summary>Warns that a call could not wait for the scan.</summary>
    public void ReportSlowScan() => Warn(directory!, "reading it takes too long, and continues");

    /// <summary>Logs a problem, unless it has been logged before.</summary>
    public void Warn(string path, string problem)
    {
        if (loggedProblems.TryAdd($"{path}: {problem}", true))
        {
            logProblem(path, problem);
        }
    }

    private void Run(string path, Action<string> read)
    {
        try
        {
            read(path);
        }
        catch (DirectoryNotFoundException)
        {
            // The directory holds no backups, and this node's first backup will create it.
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Warn(path, failure.Message);
        }
    }
}
