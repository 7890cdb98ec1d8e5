using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Testing;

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
        Directory.Move(BackupDirectory, BackupDirectory + ".share");
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        folderMonitor!.Risk!.Problem.Should().Contain("is now on the mount / (ext4)", "no backup need be due");
        await RunAfterAsync(schedule, Hour);
        BackupFiles.Should().ContainSingle();

        mounts = [RootMount, DescribeShare(id: 41)];
        Directory.Delete(BackupDirectory, recursive: true);
        Directory.Move(BackupDirectory + ".share", BackupDirectory);
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        await WaitForRiskAsync(isExpected: false);
        folderLog.Lines.Select(line => line.Level).Should().Equal(LogLevel.Warning, LogLevel.Information);
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenTheSameShareReturnsAfterAJobTookItsFiles_EndsTheRisk()
    {
        using var schedule = await LoseTheShareAsync();

        mounts = [RootMount, DescribeShare(id: 41)];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        await WaitForRiskAsync(isExpected: false);
        await RunAfterAsync(schedule, Hour);

        folderLog.Lines.Select(line => line.Level).Should().Equal(LogLevel.Warning, LogLevel.Information);
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenAnotherShareReplacesTheLostOne_ReportsARiskUntilThatReturns()
    {
        using var schedule = await LoseTheShareAsync();

        mounts = [RootMount, DescribeShare(id: 41).Replace("nas:", "nas2:", StringComparison.Ordinal)];
        await RunAfterAsync(schedule, Hour);
        await RunAfterAsync(schedule, Hour);
        folderMonitor!.Risk!.Problem.Should().Contain("its earlier backups are missing");

        mounts = [RootMount, DescribeShare(id: 42)];
        await RunAfterAsync(schedule, Hour);
        folderMonitor.Risk.Should().BeNull();
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenTheSameShareReturnsWithoutTheFolder_ReportsThat()
    {
        using var schedule = await LoseTheShareAsync();

        mounts = [RootMount, DescribeShare(id: 41)];
        Directory.Delete(BackupDirectory);
        await RunAfterAsync(schedule, Hour);

        folderMonitor!.Risk!.Problem.Should().Contain("made it anew");
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenALateMountHidesBackupsFromBeforeTheStart_ReportsARiskBeforeTheNextBackup()
    {
        await TakeBackupsAsync(replication, count: 1);
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, DescribeShare(id: 40)];
        Directory.Delete(BackupDirectory, recursive: true);
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        await WaitForRiskAsync(isExpected: true);
        await RunAfterAsync(schedule, Hour);
        await RunAfterAsync(schedule, Hour);

        folderMonitor!.Risk!.Advice.Should().Contain("mount it before the node starts").And.NotContain("move");
        folderLog.Lines.Should().ContainSingle();
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenTheShareIsMountedBeforeTheFirstBackup_ReportsNothingUntilItGoes()
    {
        var unused = CreateCluster('b');
        Directory.CreateDirectory(BackupDirectory);
        using var schedule = CreateSchedule(unused);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, DescribeShare(id: 40)];
        Directory.Delete(BackupDirectory);
        AddWorker(unused);
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        BackupFiles.Should().ContainSingle();
        folderLog.Lines.Should().BeEmpty();

        mounts = [RootMount];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        folderMonitor!.Risk!.Problem.Should().Contain("(nfs4) is no longer mounted");
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenAnotherMountHasTheSameFiles_ReportsNothing()
    {
        mounts = [RootMount, DescribeShare(id: 40)];
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, DescribeShare(id: 41).Replace("nas:", "nas2:", StringComparison.Ordinal)];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        await RunAfterAsync(schedule, Hour);

        folderLog.Lines.Should().BeEmpty();
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenABindMountOntoItselfGoes_ReportsNothing()
    {
        mounts = [RootMount, DescribeBindOntoItself()];
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        await RunAfterAsync(schedule, Hour);

        folderLog.Lines.Should().BeEmpty();
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhenABindMountOntoItselfFollowsAJobThatTookTheFiles_ReportsNothing()
    {
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        Array.ForEach(BackupFiles, File.Delete);
        mounts = [RootMount, DescribeBindOntoItself()];
        await RunAfterAsync(schedule, Hour);

        folderLog.Lines.Should().BeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Observe_WhenASaveIntoAMissingFolderFails_ReportsARiskOnlyIfItMadeTheFolder(bool makesFolder)
    {
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);
        Directory.Delete(BackupDirectory, recursive: true);

        var save = () => folderMonitor!.Observe(() =>
        {
            Directory.CreateDirectory(makesFolder ? BackupDirectory : root);
            throw new IOException("No space left on device");
        });

        save.Should().Throw<IOException>();
        (folderMonitor!.Risk is not null).Should().Be(makesFolder);
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_WhileALookAtANewMountHangs_GoesOnAndStartsNoOtherLook()
    {
        var answer = new TaskCompletionSource<bool>();
        var lookCount = 0;
        fileExists = _ => Interlocked.Increment(ref lookCount) > 0 && answer.Task.Result;
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, DescribeShare(id: 40)];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        await Eventually.TrueAsync(() => Volatile.Read(ref lookCount) == 1);
        await RunAfterAsync(schedule, Hour);

        BackupFiles.Should().HaveCount(2);
        lookCount.Should().Be(1);
        answer.SetResult(true);
    }

    [Fact]
    public async Task Run_WhenTheCheckOfTheMountsThrows_WarnsOnceAndSaves()
    {
        mounts = Enumerable.Range(0, 1).Select<int, string>(_ => throw new FormatException("injected failure"));
        using var schedule = CreateSchedule(replication);

        await RunAfterAsync(schedule, TimeSpan.Zero);

        BackupFiles.Should().ContainSingle();
        folderLog.Lines.Should().ContainSingle().Which.Message.Should().EndWith("injected failure");
    }

    [LinuxFact("uses the format of /proc/self/mountinfo")]
    public async Task Run_AfterAnAutomounterReleasedTheShare_ReportsNothing()
    {
        var trigger = $"30 22 0:35 / {Mount.ResolveLinks(root)} rw - autofs systemd-1 rw";
        mounts = [RootMount, trigger, DescribeShare(id: 40, parentId: 30)];
        using var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);

        mounts = [RootMount, trigger];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(10));

        folderLog.Lines.Should().BeEmpty();
    }

    [Fact]
    public async Task Run_BesideAMarkerThatCannotBeRead_KeepsItsBackupAndSaves()
    {
        await TakeBackupsAsync(replication, count: 1);
        var marked = BackupFiles[0];
        var marker = Path.Combine(BackupDirectory, $".{Path.GetFileNameWithoutExtension(marked)}.keep");
        await using var lockedMarker = File.Open(marker, FileMode.CreateNew, FileAccess.Write, FileShare.None);

        await TakeBackupsAsync(replication, count: 5);

        BackupFiles.Should().HaveCount(4).And.Contain(marked);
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
        var table = new MountTable($"{RootMount}\n40 22 0:50 / {escaped} rw - nfs4 nas:/pd rw");

        table.Find(Mount.ResolveLinks(Path.Combine(BackupDirectory, "missing")))
            .Should().Be(new Mount(share, "nfs4", "nas:/pd", Root: "/"));
    }

    // Saves a backup to a share, lets a job take it away, and unmounts the share.
    private async Task<BackupSchedule> LoseTheShareAsync()
    {
        mounts = [RootMount, DescribeShare(id: 40)];
        var schedule = CreateSchedule(replication);
        await RunAfterAsync(schedule, TimeSpan.Zero);
        Array.ForEach(BackupFiles, File.Delete);

        mounts = [RootMount];
        await RunAfterAsync(schedule, TimeSpan.FromMinutes(1));
        folderMonitor!.Risk!.Problem.Should().Contain("is no longer mounted");
        return schedule;
    }

    private string DescribeShare(int id, int parentId = 22) =>
        $"{id} {parentId} 0:{id} / {Mount.ResolveLinks(root)} rw - nfs4 nas:/pd rw";

    private string DescribeBindOntoItself() =>
        $"40 22 8:1 {Mount.ResolveLinks(root)} {Mount.ResolveLinks(root)} rw - ext4 /dev/sda1 rw";

    // Between two backups, another thread looks at the files.
    private Task WaitForRiskAsync(bool isExpected) => Eventually.TrueAsync(() =>
    {
        folderMonitor!.CheckIfDue();
        return folderMonitor.Risk is not null == isExpected;
    });

    private Task RunAfterAsync(BackupSchedule schedule, TimeSpan delay)
    {
        time.Advance(delay);
        return schedule.RunOnceAsync(CancellationToken.None);
    }
}
