using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.LostStates;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Finds the newest backups in this node's folder, so that a restore of an older one can say so.</summary>
internal sealed partial class SavedBackupFinder(
    PlacementDriverOptions options, DeadlineTokens deadlines, TimeProvider time, ILogger<SavedBackupFinder> logger)
{
    private const int MaxClusters = 100;

    private readonly BackupFolderScan scan =
        new(options.BackupDirectory, time, (path, problem) => Log.Unreadable(logger, path, problem));

    private volatile SavedBackup[] newest = [];

    /// <summary>Returns the newest backup of each cluster. A folder that hangs gives those of the last look.</summary>
    public async Task<SavedBackup[]> FindAsync(ServerCallContext call)
    {
        if (!await deadlines.WaitBrieflyAsync(scan.RunAsync(TimeSpan.Zero, Read), call))
        {
            scan.ReportSlowScan();
        }

        return newest;
    }

    private static SavedBackup Describe(BackupOutline backup) => new()
    {
        Path = backup.Path,
        ClusterUid = backup.ClusterUid,
        AppliedIndex = backup.AppliedIndex,
        ClockUnixMs = backup.ClockUnixMs,
    };

    private void Read(string directory) => newest =
    [
        .. BackupOutline.ReadAllTotals(directory)
            .Where(backup => backup.Problem is null)
            .OrderByDescending(backup => backup.AppliedIndex)
            .DistinctBy(backup => backup.ClusterUid)
            .Take(MaxClusters)
            .Select(Describe),
    ];

    private static partial class Log
    {
        [LoggerMessage(3266, LogLevel.Warning, "A restore cannot look for newer backups in {Path}: {Problem}")]
        public static partial void Unreadable(ILogger logger, string path, string problem);
    }
}
