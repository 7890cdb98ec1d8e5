using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Backups;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

/// <content>The folder's share goes away, or the folder itself.</content>
public sealed partial class BackupScheduleTests
{
    private const string RootMount = "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw";

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhileTheShareIsUnmounted_GoesOnSavingAndReportsARisk()
    {
        mounts = [RootMount, DescribeShare(id: 40)];
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount];
        Directory.Delete(BackupDirectory, recursive: true);
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        folderMonitor!.Risk!.Problem.Should().Contain("is now on the mount / (ext4)", "no backup need be due");
        await RunAfterAsync(schedule, Hour);
        BackupFiles.Should().ContainSingle();

        mounts = [RootMount, DescribeShare(id: 41)];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        folderMonitor.Risk.Should().BeNull();
        folderLog.Lines.Select(line => line.Level).Should().Equal(LogLevel.Warning, LogLevel.Information);
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenTheShareIsMountedLate_DoesNotAdviseMovingBackupsOffIt()
    {
        mounts = [RootMount];
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, DescribeShare(id: 40)];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));

        folderMonitor!.Risk!.Advice.Should().Contain("mount it before the node starts").And.NotContain("move");
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_AfterAnAutomounterReleasedTheShare_ReportsNothing()
    {
        var trigger = $"30 22 0:35 / {Mount.ResolveLinks(root)} rw - autofs systemd-1 rw";
        mounts = [RootMount, trigger, DescribeShare(id: 40)];
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, trigger];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(10));

        folderLog.Lines.Should().BeEmpty();
    }

    [Fact]
    public async Task Run_AfterTheFolderWasRemoved_ReportsARiskUntilItIsBack()
    {
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        Directory.Move(BackupDirectory, BackupDirectory + ".old");
        await RunAfterAsync(schedule, Hour);
        await RunAfterAsync(schedule, Hour);
        folderMonitor!.Risk!.Problem.Should().Contain("made it anew");

        Directory.Delete(BackupDirectory, recursive: true);
        Directory.Move(BackupDirectory + ".old", BackupDirectory);
        await RunAfterAsync(schedule, Hour);
        folderMonitor.Risk.Should().BeNull();
    }

    [Fact]
    public async Task Run_AfterAJobTookTheFilesAway_ReportsNothing()
    {
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        Array.ForEach(BackupFiles, File.Delete);
        await RunAfterAsync(schedule, Hour);

        BackupFiles.Should().ContainSingle();
        folderLog.Lines.Should().BeEmpty();
    }

    [Fact]
    public async Task Run_WithARelativeFolder_LogsTheAbsolutePath()
    {
        var relativePath = Path.GetRelativePath(Environment.CurrentDirectory, BackupDirectory);
        using var schedule = CreateSchedule(replication, $"-backup-dir {relativePath}");

        await RunAfterAsync(schedule, TimeSpan.Zero);

        log.Lines.Should().ContainSingle().Which.Message.Should().Contain($"backup {BackupFiles[0]}");
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public void FindMount_BehindALinkAndWithASpaceInItsName_IsTheShare()
    {
        var share = Mount.ResolveLinks(Directory.CreateDirectory(Path.Combine(root, "my share")).FullName);
        Directory.CreateSymbolicLink(BackupDirectory, "my share");
        var escaped = share.Replace(" ", @"\040", StringComparison.Ordinal);
        string[] table = [.. Mount.ReadTable(), $"40 22 0:50 / {escaped} rw - nfs4 nas:/pd rw"];

        Mount.Find(Mount.ResolveLinks(Path.Combine(BackupDirectory, "missing")), table)
            .Should().Be(new Mount(share, "nfs4", "nas:/pd"));
        Mount.Find(share + "2", table)!.Point.Should().NotBe(share);
    }

    private string DescribeShare(int id) => $"{id} 22 0:{id} / {Mount.ResolveLinks(root)} rw - nfs4 nas:/pd rw";

    private Task RunAfterAsync(BackupSchedule schedule, TimeSpan delay)
    {
        time.Advance(delay);
        return schedule.RunOnceAsync(CancellationToken.None);
    }
}
