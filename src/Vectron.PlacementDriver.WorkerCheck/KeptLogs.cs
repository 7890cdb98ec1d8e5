using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>The logs that outlast a run. Their folder is created with the first one.</summary>
internal sealed class KeptLogs
{
    /// <summary>The folder, or null if nothing was kept.</summary>
    public string? Folder { get; private set; }

    /// <summary>Moves the logs of a lab's workers to NAME-worker-ID.log, which needs no free space.</summary>
    public void Keep(WorkerLab lab, string name)
    {
        foreach (var worker in lab.Workers)
        {
            Folder ??= Directory.CreateTempSubdirectory("vectron-worker-check-logs-").FullName;
            File.Move(worker.Home.LogPath, Path.Combine(Folder, $"{name}-worker-{worker.Id}.log"));
        }
    }
}
