using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

/// <summary>Wrong clocks, and volumes that are full or hang.</summary>
public sealed partial class BackupScheduleTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_AfterABackupFromTheFuture_RestartsTakeNoFurtherBackups(bool doesTheStateChange)
    {
        var correctTime = time.GetUtcNow();
        time.AdjustTime(correctTime.AddYears(1));
        await TakeBackupsAsync(replication, count: 1);
        time.AdjustTime(correctTime);

        for (var restart = 0; restart < 4; restart++)
        {
            if (doesTheStateChange)
            {
                AddWorker(replication);
            }

            using var schedule = CreateSchedule(replication);
            await schedule.RunOnceAsync(CancellationToken.None);
            time.Advance(TimeSpan.FromSeconds(10));
        }

        BackupFiles.Select(file => Path.GetFileName(file)[..16]).Should().Equal("20260301T120000Z", "20270301T120000Z");
    }

    [Theory]
    [InlineData(3, 3, new[] { 3, 4, 5 })]
    [InlineData(3, 2, new[] { 4, 5 })]
    [InlineData(3, 4, new[] { 2, 3, 4 })] // The volume is too small for this setting.
    [InlineData(0, 2, new[] { 4 })] // The newest backup stays although nothing can be written.
    public async Task Run_OnAFullVolume_DeletesOnlyWhatTheNewBackupWouldReplace(int capacity, int keep, int[] workersOfBackups)
    {
        await TakeBackupsAsync(replication, count: 3);
        LimitVolumeTo(capacity);
        time.Advance(Hour);

        await TakeBackupsAsync(replication, count: 1, $"-backup-keep {keep}");

        BackupFiles.Select(file => ReadBackup(file).Workers.Count).Should().Equal(workersOfBackups);
        log.Lines.Exists(line => line.Message.Contains("lower -backup-keep", StringComparison.Ordinal)).Should().Be(workersOfBackups[^1] != 5);
    }

    [Fact]
    public async Task Run_OnAFullVolumeWhoseNewestBackupIsDamaged_KeepsTheNewestIntactOne()
    {
        await TakeBackupsAsync(replication, count: 3);
        var files = BackupFiles;
        await File.WriteAllTextAsync(files[2], (await File.ReadAllTextAsync(files[2])).Replace("worker-4:1", "worker-x:1", StringComparison.Ordinal));
        LimitVolumeTo(0);
        time.Advance(Hour);

        await TakeBackupsAsync(replication, count: 1, "-backup-keep 2");

        BackupFiles.Should().Equal(files[1], files[2]);
    }

    [Fact]
    public async Task Run_WhenThePreviousBackupIsDamaged_KeepsAnOlderIntactOne()
    {
        await TakeBackupsAsync(replication, count: 3);
        var files = BackupFiles;
        await File.AppendAllTextAsync(files[2], "damage");
        time.Advance(Hour);

        await TakeBackupsAsync(replication, count: 1, "-backup-keep 2");

        BackupFiles.Should().HaveCount(3).And.StartWith([files[1], files[2]]);
    }

    [Fact]
    public async Task Run_WhenTheVolumeHangs_ReportsThatAndFinishesLater()
    {
        using var hanging = new ManualResetEventSlim();
        using var released = new ManualResetEventSlim();
        createFile = path =>
        {
            hanging.Set();
            _ = released.Wait(TimeSpan.FromMinutes(1));
            return File.Create(path);
        };
        using var schedule = CreateSchedule(replication);

        var run = schedule.RunOnceAsync(CancellationToken.None);
        await Eventually.TrueAsync(() => hanging.IsSet);
        time.Advance(TimeSpan.FromSeconds(30));
        await Eventually.TrueAsync(() => notices.GetRecent().Length > 0);
        var whileHanging = notices.GetRecent();
        released.Set();
        await run;

        whileHanging.Should().ContainSingle().Which.Should().ContainAll("scheduled backup", "hung");
        notices.GetRecent().Should().BeEmpty();
        log.Lines.Should().ContainSingle(line => line.Level == LogLevel.Error).Which.Message.Should().Contain(BackupDirectory);
        BackupFiles.Should().ContainSingle();
    }

    [Fact]
    public async Task Failure_StaysReported_WhileAFreezePreventsBackups()
    {
        LimitVolumeTo(0);
        using var schedule = CreateSchedule(replication);
        await schedule.RunOnceAsync(CancellationToken.None);
        replication.Apply(new StateMachine.Freezing.DeclareRestore("backup 7")).IsAccepted.Should().BeTrue();
        time.Advance(TimeSpan.FromMinutes(1));

        await schedule.RunOnceAsync(CancellationToken.None);

        log.Lines.Should().ContainSingle(line => line.Level == LogLevel.Error);
        notices.GetRecent().Should().ContainSingle().Which.Should().Contain("failed");
    }

    // .NET reports ENOSPC as an IOException whose HResult is the error number.
    private void LimitVolumeTo(int fileCount) =>
        createFile = path => BackupFiles.Length < fileCount ? File.Create(path) : throw new IOException("No space left on device", 28);
}
