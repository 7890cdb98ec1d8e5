using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

public sealed partial class BackupScheduleTests : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string root = Directory.CreateTempSubdirectory("vectron-pd-backups-").FullName;
    private readonly ServiceProvider services =
        new ServiceCollection().AddMetrics().AddSingleton<CallGate>().BuildServiceProvider();

    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly RecordingLogger<BackupSchedule> log = new();
    private readonly OperatorNotices notices;
    private readonly InMemoryReplicationHost replication;
    private readonly RecordingLogger<BackupFolderMonitor> folderLog = new();
    private Func<string, Stream>? createFile;
    private BackupFolderMonitor? folderMonitor;
    private IEnumerable<string> mounts = [RootMount];
    private Func<string?, bool>? fileExists;

    public BackupScheduleTests()
    {
        notices = new OperatorNotices(time);
        replication = CreateCluster('a');
        AddWorker(replication);
    }

    private string BackupDirectory => Path.Combine(root, "backups");

    private string[] BackupFiles => Directory.Exists(BackupDirectory)
        ? [.. Directory.GetFiles(BackupDirectory).Where(IsNoMarker).Order(StringComparer.Ordinal)]
        : [];

    public void Dispose()
    {
        services.Dispose();
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public async Task Run_OverSeveralIntervals_SavesOneBackupPerIntervalAndKeepsTheNewest()
    {
        using var schedule = CreateSchedule(replication);
        for (var halfHour = 0; halfHour < 9; halfHour++)
        {
            AddWorker(replication);
            await schedule.RunOnceAsync(CancellationToken.None);
            time.Advance(Hour / 2);
        }

        BackupFiles.Select(file => Path.GetFileName(file)[..16]).Should().Equal("20260301T140000Z", "20260301T150000Z", "20260301T160000Z");
        BackupFiles.Select(file => ReadBackup(file).Workers.Count).Should().Equal(6, 8, 10);
        SnapshotCodec.ComputeHash(ReadBackup(BackupFiles[^1]))
            .Should().Be(SnapshotCodec.ComputeHash(replication.Current));
        schedule.NewestBackupAge.Should().Be(Hour / 2);
        if (!OperatingSystem.IsWindows())
        {
            File.GetUnixFileMode(BackupFiles[0]).Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    [Fact]
    public async Task Run_AfterARestart_PreservesTheScheduleAndTheBackupAge()
    {
        await TakeBackupsAsync(replication, count: 1);
        time.Advance(Hour / 4);

        using var restartedSchedule = CreateSchedule(replication);
        await restartedSchedule.RunOnceAsync(CancellationToken.None);

        BackupFiles.Should().ContainSingle();
        restartedSchedule.NewestBackupAge.Should().Be(Hour / 4);
    }

    [Fact]
    public async Task Run_InASharedFolder_DeletesOnlyItsOwnBackups()
    {
        // The other cluster has the same cluster number, as if it had been restored from this cluster's backup.
        var otherCluster = CreateCluster('b');
        AddWorker(otherCluster);
        await TakeBackupsAsync(otherCluster, count: 1);
        var foreignBackup = BackupFiles.Single();
        await TakeBackupsAsync(replication, count: 1, flags: "-node-id 2 -initial-members 2:localhost:7001");
        File.Copy(BackupFiles.Single(file => file != foreignBackup), Path.Combine(BackupDirectory, "before-the-upgrade.jsonl"));
        File.Copy(foreignBackup, foreignBackup.Replace(new string('b', 32), new string('a', 32), StringComparison.Ordinal));
        var earlierFiles = BackupFiles;
        time.Advance(Hour);

        await TakeBackupsAsync(replication, count: 6);

        BackupFiles.Should().Contain(earlierFiles).And.HaveCount(earlierFiles.Length + 3);
    }

    [Fact]
    public async Task Run_AfterTheClockWasSetBack_KeepsTheNewestStates()
    {
        await TakeBackupsAsync(replication, count: 3);
        time.AdjustTime(time.GetUtcNow() - (24 * Hour));

        await TakeBackupsAsync(replication, count: 2);

        BackupFiles.Select(file => ReadBackup(file).Workers.Count).Should().BeEquivalentTo([4, 5, 6]);
    }

    [Fact]
    public async Task Run_AfterTheClusterWasResetToOlderData_KeepsBackupsOfBothHistories()
    {
        await TakeBackupsAsync(replication, count: 8);
        var lostHistoryFiles = BackupFiles;
        var resetCluster = CreateCluster('a');

        await TakeBackupsAsync(resetCluster, count: 4);

        BackupFiles.Should().Contain(lostHistoryFiles).And.HaveCount(6);
    }

    [Fact]
    public async Task Run_WhenTheBackupCannotBeWritten_DeletesNothingAndTriesAgain()
    {
        await TakeBackupsAsync(replication, count: 3);
        var filesBefore = BackupFiles;
        var blockingDirectory = Directory.CreateDirectory(Path.Combine(BackupDirectory, $".cluster-1-{new string('a', 32)}-node-1.unfinished"));
        time.Advance(Hour);
        using var schedule = CreateSchedule(replication);

        await schedule.RunOnceAsync(CancellationToken.None);
        await schedule.RunOnceAsync(CancellationToken.None);

        BackupFiles.Should().Equal(filesBefore);
        schedule.NewestBackupAge.Should().Be(Hour);
        log.Lines.Should().ContainSingle(line => line.Level == LogLevel.Error).Which.Message.Should().Contain(BackupDirectory);
        notices.GetRecent().Should().ContainSingle();

        blockingDirectory.Delete();
        notices.Add("another problem");
        time.Advance(TimeSpan.FromMinutes(1));
        await schedule.RunOnceAsync(CancellationToken.None);
        BackupFiles.Should().HaveCount(3).And.NotContain(filesBefore[0]);
        schedule.NewestBackupAge.Should().Be(TimeSpan.Zero);
        notices.GetRecent().Should().Equal("another problem");
    }

    [Fact]
    public async Task Run_WithoutALeader_SavesNothingAndTheBackupAgeGrows()
    {
        using var schedule = CreateSchedule(replication);
        replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "no leader"));
        time.Advance(Hour);

        await schedule.RunOnceAsync(CancellationToken.None);

        BackupFiles.Should().BeEmpty();
        schedule.NewestBackupAge.Should().Be(Hour);
    }

    [Fact]
    public async Task Run_OnAnEmptyCluster_SavesNothingAndTheBackupAgeStaysZero()
    {
        using var schedule = CreateSchedule(CreateCluster('c'));
        time.Advance(Hour);

        await schedule.RunOnceAsync(CancellationToken.None);

        BackupFiles.Should().BeEmpty();
        schedule.NewestBackupAge.Should().Be(TimeSpan.Zero);
    }

    [Theory]
    [InlineData(FeatureLevels.OldestServed)]
    [InlineData(FeatureLevels.Newest)]
    public async Task Run_OnAClusterWithOnlyAReranker_SavesNothing(int featureLevel)
    {
        var cluster = CreateCluster('c', featureLevel);
        cluster.Apply(new RegisterReranker("r:1", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")))
            .IsAccepted.Should().BeTrue();
        using var schedule = CreateSchedule(cluster);
        time.Advance(Hour);

        await schedule.RunOnceAsync(CancellationToken.None);

        BackupFiles.Should().BeEmpty();
    }

    private static bool IsNoMarker(string file) => Path.GetExtension(file) != ".keep";

    private static void AddWorker(InMemoryReplicationHost cluster)
    {
        var name = $"worker-{cluster.Current.NextWorkerId}";
        cluster.Apply(new RegisterWorker($"{name}:1", $"{name}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""))
            .IsAccepted.Should().BeTrue();
    }

    private static PlacementSnapshot ReadBackup(string file)
    {
        using var input = File.OpenRead(file);
        return SnapshotCodec.Read(input);
    }

    private Task BeginStopAsync() => services.GetRequiredService<CallGate>().CloseAsync();

    private InMemoryReplicationHost CreateCluster(char uidCharacter, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = new InMemoryReplicationHost(time, featureLevel: featureLevel);
        _ = cluster.Apply(new InitializeCluster(new ClusterIdentity(1, new string(uidCharacter, 32)), ClusterSettings.Default));
        return cluster;
    }

    private BackupSchedule CreateSchedule(InMemoryReplicationHost cluster, string flags = "")
    {
        var (options, errors) = TestSettingsReader.Read(flags.Contains("-backup-keep", StringComparison.Ordinal) ? flags : $"-backup-keep 3 {flags}".Trim());
        errors.Should().BeEmpty();
        var (meters, gate) = (services.GetRequiredService<IMeterFactory>(), services.GetRequiredService<CallGate>());
        options = options with { BackupDirectory = options.BackupDirectory ?? BackupDirectory };
        folderMonitor = new BackupFolderMonitor(time, folderLog, () => string.Join('\n', mounts), fileExists);
        return new BackupSchedule(options, cluster, time, notices, meters, log, gate, folderMonitor, createFile);
    }

    // Takes backups an hour apart, each with one more worker.
    private async Task TakeBackupsAsync(InMemoryReplicationHost cluster, int count, string flags = "")
    {
        using var schedule = CreateSchedule(cluster, flags);
        for (var i = 0; i < count; i++)
        {
            time.Advance(i == 0 ? TimeSpan.Zero : Hour);
            AddWorker(cluster);
            await schedule.RunOnceAsync(CancellationToken.None);
        }
    }
}
