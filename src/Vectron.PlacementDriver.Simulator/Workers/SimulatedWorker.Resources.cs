using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The worker's disk space and pace.</summary>
internal sealed partial class SimulatedWorker
{
    // Unchanged workers claim this size, whatever their disks have.
    private const long ClaimedDiskBytes = 500L * 1024 * 1024 * 1024;

    // A real vector takes about four times its own bytes, and a scenario's vectors have 128 dimensions.
    private const long DiskBytesPerVector = 4 * 128 * sizeof(float);

    /// <summary>How many writes a second each follower applies; 0 for any number. That outlasts a restart.</summary>
    public int ApplyRate { get; private set; }

    /// <summary>Whether the disk has overflowed, which ends a real worker.</summary>
    public bool IsDiskFull => Profile.DiskVectors > 0 && CountUsedDisk() > Profile.DiskVectors;

    private long DiskBytes => Profile.DiskVectors > 0 ? Profile.DiskVectors * DiskBytesPerVector : ClaimedDiskBytes;

    /// <summary>The used part of the disk, in vectors.</summary>
    public int CountUsedDisk() =>
        disk.OtherData + disk.Directories.Keys.Sum(id => groups.CountVectors(id, disk.OwnerId));

    /// <summary>Adds other files until this share of the disk is used.</summary>
    public void FillDisk(int percent) =>
        disk.OtherData += (int)Math.Max(0, ((long)Profile.DiskVectors * percent / 100) - CountUsedDisk());

    /// <summary>Sets <see cref="ApplyRate"/>.</summary>
    public void SetApplyRate(int writesPerSecond)
    {
        ApplyRate = writesPerSecond;
        foreach (var shardId in runningReplicas.Keys)
        {
            groups.SetApplyRate(shardId, Id, writesPerSecond);
        }
    }

    // Beside a true figure for the disk, the driver would believe the other two as well.
    private void ReportLoad(HeartbeatRequest heartbeat)
    {
        if (Profile.DiskVectors > 0)
        {
            heartbeat.DiskUsagePercent = 100f * CountUsedDisk() / Profile.DiskVectors;
            return;
        }

        heartbeat.CpuUsagePercent = 50;
        heartbeat.MemoryUsagePercent = 10;
        heartbeat.DiskUsagePercent = 50;
    }
}
