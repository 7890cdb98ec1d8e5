using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

public sealed class BackupScheduleTests : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string root = Directory.CreateTempSubdirectory("vectron-pd-backups-").FullName;
    private readonly ServiceProvider services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly RecordedLog<BackupSchedule> log = new();
    private readonly OperatorNotices notices;
    private readonly InMemoryReplicationHost replication;

    public BackupScheduleTests()
    {
        notices = new OperatorNotices(time);
        replication = NewCluster('a');
        AddWorker(replication);
    }

    private string Folder => Path.Combine(root, "backups");

    private string[] Files => Directory.Exists(Folder) ? [.. Directory.GetFiles(Folder).Order(StringComparer.Ordinal)] : [];

    public void Dispose()
    {
        services.Dispose();
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public async Task Run_EachInterval_SavesTheStateAndKeepsTheNewest()
    {
        using var schedule = Schedule(replication);
        for (var halfHour = 0; halfHour < 9; halfHour++)
        {
            AddWorker(replication);
            await schedule.RunOnceAsync(CancellationToken.None);
            time.Advance(Hour / 2);
        }

        Files.Select(file => Path.GetFileName(file)[..16]).Should().Equal("20260301T140000Z", "20260301T150000Z", "20260301T160000Z");
        Files.Select(file => Read(file).Workers.Count).Should().Equal(6, 8, 10);
        schedule.Age.Should().Be(Hour / 2);
        if (!OperatingSystem.IsWindows())
        {
            File.GetUnixFileMode(Files[0]).Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    [Fact]
    public async Task Run_AfterARestart_KeepsScheduleAndAge()
    {
        await RunAsync(replication, times: 1);
        time.Advance(Hour / 4);

        using var restarted = Schedule(replication);
        await restarted.RunOnceAsync(CancellationToken.None);

        Files.Should().ContainSingle();
        restarted.Age.Should().Be(Hour / 4);
    }

    [Fact]
    public async Task Run_InASharedFolder_DeletesOnlyItsOwnBackups()
    {
        // The other cluster has the same cluster number, as if it had been restored from this cluster's backup.
        var other = NewCluster('b');
        AddWorker(other);
        await RunAsync(other, times: 1);
        var foreignBackup = Files.Single();
        await RunAsync(replication, times: 1, flags: "-node-id 2 -initial-members 2:localhost:7001");
        File.Copy(Files.Single(file => file != foreignBackup), Path.Combine(Folder, "before-the-upgrade.jsonl"));
        File.Copy(foreignBackup, foreignBackup.Replace(new string('b', 32), new string('a', 32), StringComparison.Ordinal));
        var earlierFiles = Files;
        time.Advance(Hour);

        await RunAsync(replication, times: 6);

        Files.Should().Contain(earlierFiles).And.HaveCount(earlierFiles.Length + 3);
    }

    [Fact]
    public async Task Run_AfterTheClockWasSetBack_KeepsTheNewestStates()
    {
        await RunAsync(replication, times: 3);
        time.AdjustTime(time.GetUtcNow() - (24 * Hour));

        await RunAsync(replication, times: 2);

        Files.Select(file => Read(file).Workers.Count).Should().BeEquivalentTo([4, 5, 6]);
    }

    [Fact]
    public async Task Run_AfterTheClusterWasResetToOlderData_KeepsBackupsOfBothHistories()
    {
        await RunAsync(replication, times: 8);
        var lostHistoryFiles = Files;
        var resetCluster = NewCluster('a');

        await RunAsync(resetCluster, times: 4);

        Files.Should().Contain(lostHistoryFiles).And.HaveCount(6);
    }

    [Fact]
    public async Task Run_ThatCannotWrite_DeletesNothingAndTriesAgain()
    {
        await RunAsync(replication, times: 3);
        var before = Files;
        var obstacle = Directory.CreateDirectory(Path.Combine(Folder, $".cluster-1-{new string('a', 32)}-node-1.unfinished"));
        time.Advance(Hour);
        using var schedule = Schedule(replication);

        await schedule.RunOnceAsync(CancellationToken.None);
        await schedule.RunOnceAsync(CancellationToken.None);

        Files.Should().Equal(before);
        schedule.Age.Should().Be(Hour);
        log.Lines.Should().ContainSingle(line => line.Level == LogLevel.Error).Which.Message.Should().Contain(Folder);
        notices.Recent().Should().ContainSingle();

        obstacle.Delete();
        time.Advance(TimeSpan.FromMinutes(1));
        await schedule.RunOnceAsync(CancellationToken.None);
        Files.Should().HaveCount(3).And.NotContain(before[0]);
        schedule.Age.Should().Be(TimeSpan.Zero);
    }

    [Fact]
    public async Task Run_WithoutALeader_SavesNothingAndTheAgeGrows()
    {
        using var schedule = Schedule(replication);
        replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "no leader"));
        time.Advance(Hour);

        await schedule.RunOnceAsync(CancellationToken.None);

        Files.Should().BeEmpty();
        schedule.Age.Should().Be(Hour);
    }

    [Fact]
    public async Task Run_OfAnEmptyCluster_SavesNothingAndTheAgeStaysZero()
    {
        using var schedule = Schedule(NewCluster('c'));
        time.Advance(Hour);

        await schedule.RunOnceAsync(CancellationToken.None);

        Files.Should().BeEmpty();
        schedule.Age.Should().Be(TimeSpan.Zero);
    }

    private static void AddWorker(InMemoryReplicationHost cluster)
    {
        var name = $"worker-{cluster.Current.NextWorkerId}";
        cluster.Apply(new RegisterWorker($"{name}:1", $"{name}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""))
            .IsAccepted.Should().BeTrue();
    }

    private static PlacementSnapshot Read(string file)
    {
        using var input = File.OpenRead(file);
        return SnapshotCodec.Read(input);
    }

    private InMemoryReplicationHost NewCluster(char uid)
    {
        var cluster = new InMemoryReplicationHost(time);
        _ = cluster.Apply(new InitializeCluster(new ClusterIdentity(1, new string(uid, 32)), ClusterSettings.Default));
        return cluster;
    }

    private BackupSchedule Schedule(InMemoryReplicationHost cluster, string flags = "")
    {
        var (options, errors) = SettingsReading.Read($"-backup-keep 3 {flags}".Trim());
        errors.Should().BeEmpty();
        return new BackupSchedule(options with { BackupDirectory = Folder }, cluster, time, notices, services.GetRequiredService<IMeterFactory>(), log);
    }

    // Takes backups an hour apart, each with one more worker.
    private async Task RunAsync(InMemoryReplicationHost cluster, int times, string flags = "")
    {
        using var schedule = Schedule(cluster, flags);
        for (var i = 0; i < times; i++)
        {
            time.Advance(i == 0 ? TimeSpan.Zero : Hour);
            AddWorker(cluster);
            await schedule.RunOnceAsync(CancellationToken.None);
        }
    }
}
