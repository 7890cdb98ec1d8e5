using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

/// <summary>The extra backup between two scheduled ones.</summary>
public sealed partial class BackupScheduleTests
{
    private string[] ExtraFiles =>
        Array.FindAll(BackupFiles, file => file.EndsWith(".extra.jsonl", StringComparison.Ordinal));

    [Fact]
    public async Task Extra_FollowsEachChangeUntilAScheduledBackupRemovesIt()
    {
        using var schedule = await StartScheduleAsync();
        Action[] changes =
        [
            CreateDocs,
            () => AddWorker(replication),
            () => replication.Restore(replication.Current with { Workers = replication.Current.Workers.Remove(2) }),
            () => ChangeShard(shard => shard with { Epoch = shard.Epoch + 1 }),
            () => ChangeShard(shard => shard with { CopyRecords = [new(1, CopyReason.Lacking, Revision: 1)] }),
            () => ChangeShard(shard => shard with { CopyRecords = null }),
            () => ChangeDocs(docs => docs with { Placement = new([], [], AvoidZones: ["f"]) }),
            () => ChangeDocs(docs => docs with { IsDeleteProtected = true }),
            () => ChangeDocs(docs => docs with { IsDeleteProtected = false }),
            () => replication.Apply(new StateMachine.Access.RevokeName("tom", IssuedUpToUnixMs: 1)),
            () => replication.Apply(new StateMachine.Access.RevokeName("tom", IssuedUpToUnixMs: 2)),
            () => replication.Apply(new DeleteCollection("docs")).IsAccepted.Should().BeTrue(),
        ];
        foreach (var change in changes)
        {
            change();
            await RunForAsync(schedule, seconds: 30);

            using var expected = new MemoryStream();
            SnapshotCodec.Write(replication.Current, expected);
            BackupFiles.Should().HaveCount(2).And.EndWith(ExtraFiles.Single());
            (await File.ReadAllBytesAsync(ExtraFiles[0])).Should().Equal(expected.ToArray());
        }

        schedule.NewestBackupAge.Should().Be(TimeSpan.FromSeconds(30 * changes.Length));
        time.Advance(Hour - schedule.NewestBackupAge);
        await schedule.RunOnceAsync(CancellationToken.None);
        BackupFiles.Should().HaveCount(2);
        ExtraFiles.Should().BeEmpty();
    }

    [Fact]
    public async Task Extra_IsNotTakenForANewShardLeader_ADoubt_OrTheSameRules()
    {
        CreateDocs();
        using var schedule = await StartScheduleAsync();

        ChangeShard(shard => shard with { LeaderId = 1, CopyRecords = [new(1, CopyReason.Doubt, Revision: 1)] });
        ChangeDocs(docs => docs with { Placement = new([], [], []) });
        await RunForAsync(schedule, seconds: 60);

        ExtraFiles.Should().BeEmpty();
    }

    [Theory]
    [InlineData("30s", 0)]
    [InlineData("31s", 1)]
    public async Task Extra_NeedsAnIntervalAbove30Seconds(string interval, int count)
    {
        using var schedule = await StartScheduleAsync($"-backup-interval {interval}");

        await AddWorkerAndRunAsync(schedule, seconds: 29);

        ExtraFiles.Should().HaveCount(count);
    }

    [Fact]
    public async Task Extra_WaitsForTheEndOfAFreeze()
    {
        using var schedule = await StartScheduleAsync();
        AddWorker(replication);

        replication.Apply(new DeclareRestore(""));
        await RunForAsync(schedule, seconds: 60);
        ExtraFiles.Should().BeEmpty();

        replication.Apply(new LeaveFreeze(Force: true));
        await RunForAsync(schedule, seconds: 30);
        ExtraFiles.Should().ContainSingle();
    }

    [Fact]
    public async Task Freeze_KeepsEveryBackupAndAddsNone_AlsoAfterARestart()
    {
        using var schedule = await StartScheduleAsync();
        await AddWorkerAndRunAsync(schedule, seconds: 30);
        var files = BackupFiles;

        replication.Apply(new DeclareRestore(""));
        time.Advance(3 * Hour);
        await schedule.RunOnceAsync(CancellationToken.None);
        using var restarted = await StartScheduleAsync();

        BackupFiles.Should().HaveCount(2).And.Equal(files);
        restarted.NewestBackupAge.Should().BeGreaterThan(3 * Hour);

        replication.Apply(new LeaveFreeze(Force: true));
        await restarted.RunOnceAsync(CancellationToken.None);
        restarted.NewestBackupAge.Should().Be(TimeSpan.Zero);
        ExtraFiles.Should().BeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ResetWithoutAFreeze_KeepsTheBackupOfALostWorkerOrCollection(bool losesWorker)
    {
        using var schedule = await StartScheduleAsync();
        var olderState = replication.Current;
        Action change = losesWorker ? () => AddWorker(replication) : CreateDocs;
        change();
        await RunForAsync(schedule, seconds: 30);
        var onlyRecord = ExtraFiles.Single();

        replication.Restore(olderState with { AppliedIndex = replication.Current.AppliedIndex });
        time.Advance(Hour);
        using var restarted = await StartScheduleAsync();

        BackupFiles.Should().HaveCount(3).And.Contain(onlyRecord);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SkipOfShardIds_MarksABackup_OnlyIfThatHasOneOfThem(bool wasReset)
    {
        CreateDocs();
        var id = replication.Current.NextShardId;
        IdRange[] skipped = wasReset ? [] : [new(id, id + 10)];
        replication.Restore(replication.Current with { NextShardId = id + 10, SkippedShardIds = [.. skipped] });
        await TakeBackupsAsync(replication, count: 1);

        replication.Restore(replication.Current with { NextShardId = id + 99, SkippedShardIds = [new(id, id + 99)] });
        using var restarted = await StartScheduleAsync();

        Directory.GetFiles(BackupDirectory, "*.keep").Should().HaveCount(wasReset ? 1 : 0);
    }

    [Fact]
    public async Task Extra_ForARevocation_IsNotCancelledByARestart()
    {
        await TakeBackupsAsync(replication, count: 1);
        time.Advance(TimeSpan.FromSeconds(1));
        replication.Apply(new StateMachine.Access.RevokeName("tom", IssuedUpToUnixMs: 1));

        using var restarted = await StartScheduleAsync();
        await RunForAsync(restarted, seconds: 30);

        ExtraFiles.Should().ContainSingle();
    }

    [Fact]
    public async Task Extra_InAFreeze_IsTakenOnlyForARevocationOrAdmission_AndDeletesNoOther()
    {
        await TakeBackupsAsync(replication, count: 3);
        var earlierFiles = BackupFiles;
        replication.Apply(new StateMachine.Freezing.DeclareRestore("a test")).IsAccepted.Should().BeTrue();
        using var schedule = await StartScheduleAsync();
        await RunForAsync(schedule, seconds: 30);
        BackupFiles.Should().Equal(earlierFiles);

        replication.Apply(new StateMachine.Access.RevokeName("tom", IssuedUpToUnixMs: 1));
        await RunForAsync(schedule, seconds: 60);
        replication.Apply(new StateMachine.Access.AdmitName("tom", IssuedUpToUnixMs: 2));
        await RunForAsync(schedule, seconds: 60);
        using var restarted = await StartScheduleAsync();
        await RunForAsync(restarted, seconds: 30);

        BackupFiles.Should().Contain(earlierFiles);
        ExtraFiles.Select(file => BackupOutline.ReadRevocations(file).Revocations.Single().IsBlocked)
            .Should().Equal(true, false);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task Extra_InANewClustersFreeze_IsTakenOnlyIfNoOldBackupHasTheRevocation(bool isOld, int count)
    {
        await TakeBackupsAsync(replication, count: 1);
        var successor = CreateCluster('b');
        AddWorker(successor);
        var unixMs = isOld ? 1 : time.GetUtcNow().AddSeconds(1).ToUnixTimeMilliseconds();
        successor.Apply(new StateMachine.Access.AdoptRevocations("file", [new("tom", 1, unixMs)]));
        time.Advance(TimeSpan.FromSeconds(2));
        successor.Apply(new StateMachine.Freezing.DeclareRestore("a test"));

        using var schedule = CreateSchedule(successor);
        await RunForAsync(schedule, seconds: 30);

        ExtraFiles.Should().HaveCount(count);
    }

    [Fact]
    public async Task Extra_IsNeitherCancelledNorCausedByARestart()
    {
        await TakeBackupsAsync(replication, count: 1);
        CreateDocs();

        using var second = await StartScheduleAsync();
        ExtraFiles.Should().BeEmpty();
        await RunForAsync(second, seconds: 30);
        var file = ExtraFiles.Should().ContainSingle().Subject;

        using var third = await StartScheduleAsync();
        await RunForAsync(third, seconds: 60);
        ExtraFiles.Should().Equal(file);
        third.NewestBackupAge.Should().Be(TimeSpan.FromSeconds(90));
    }

    [Fact]
    public async Task Extra_OfALargeState_TakesATwentiethOfTheTime()
    {
        var (start, startSeconds) = (time.GetUtcNow(), new List<double>());
        createFile = path =>
        {
            startSeconds.Add((time.GetUtcNow() - start).TotalSeconds);
            time.Advance(TimeSpan.FromSeconds(5));
            return File.Create(path);
        };
        using var schedule = await StartScheduleAsync();

        for (var change = 0; change < 25; change++)
        {
            await AddWorkerAndRunAsync(schedule, seconds: 10);
        }

        startSeconds.Should().Equal(0, 100, 200);
    }

    [Fact]
    public async Task Extra_OnAFullVolume_NeitherDeletesNorDelaysAScheduledBackup()
    {
        await TakeBackupsAsync(replication, count: 3);
        var files = BackupFiles;
        LimitVolumeTo(3);
        using var schedule = await StartScheduleAsync();
        time.Advance(Hour - TimeSpan.FromSeconds(31));

        await AddWorkerAndRunAsync(schedule, seconds: 30);

        BackupFiles.Should().Equal(files);
        log.Lines.Should().ContainSingle(line => line.Level >= LogLevel.Warning);
        notices.GetRecent().Should().ContainSingle().Which.Should().Contain("an extra backup");
        await RunForAsync(schedule, seconds: 1);
        schedule.NewestBackupAge.Should().Be(TimeSpan.Zero);
        notices.GetRecent().Should().BeEmpty();
    }

    [Fact]
    public async Task Extra_OnAFullVolume_StaysUntilAScheduledBackupNeedsItsRoom()
    {
        LimitVolumeTo(2);
        using var schedule = await StartScheduleAsync();
        await AddWorkerAndRunAsync(schedule, seconds: 30);
        await AddWorkerAndRunAsync(schedule, seconds: 30);
        ReadBackup(ExtraFiles.Single()).Workers.Count.Should().Be(2);

        time.Advance(Hour);
        await schedule.RunOnceAsync(CancellationToken.None);

        BackupFiles.Select(file => ReadBackup(file).Workers.Count).Should().Equal(1, 3);
        ExtraFiles.Should().BeEmpty();
    }

    [Fact]
    public async Task Extra_OnAFullVolume_StaysIfTheScheduledBackupWouldNotFitInItsPlace()
    {
        LimitVolumeTo(2);
        using var schedule = await StartScheduleAsync();
        await AddWorkerAndRunAsync(schedule, seconds: 30);
        var file = ExtraFiles.Single();
        CreateDocs();

        time.Advance(Hour);
        await schedule.RunOnceAsync(CancellationToken.None);

        ExtraFiles.Should().Equal(file);
    }

    [Fact]
    public async Task Extra_ForADeletionJustBeforeARestart_IsStillTaken()
    {
        CreateDocs();
        await TakeBackupsAsync(replication, count: 1);
        replication.Apply(new DeleteCollection("docs"));

        using var restarted = await StartScheduleAsync();
        await RunForAsync(restarted, seconds: 30);

        ReadBackup(ExtraFiles.Single()).Collections.Should().BeEmpty();
    }

    [Fact]
    public async Task Extra_DuringAStop_DoesNotBringADeletedFolderBack()
    {
        using var schedule = await StartScheduleAsync();
        await BeginStopAsync();
        Directory.Delete(BackupDirectory, recursive: true);

        await AddWorkerAndRunAsync(schedule, seconds: 30);

        Directory.Exists(BackupDirectory).Should().BeFalse();
    }

    private void CreateDocs()
    {
        var state = replication.Current;
        var readyWorkers = state.Workers.Values.Select(
            worker => KeyValuePair.Create(worker.Id, worker with { State = WorkerState.Ready, Healthy = true }));
        replication.Restore(state with { Workers = state.Workers.SetItems(readyWorkers) });
        replication.Apply(new CreateCollection("docs", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();
    }

    private void ChangeShard(Func<Shard, Shard> change)
    {
        var state = replication.Current;
        var id = state.Shards.Keys.First();
        replication.Restore(state with { Shards = state.Shards.SetItem(id, change(state.Shards[id])) });
    }

    private void ChangeDocs(Func<Collection, Collection> change)
    {
        var collections = replication.Current.Collections;
        collections = collections.SetItem("docs", change(collections["docs"]));
        replication.Restore(replication.Current with { Collections = collections });
    }

    private async Task<BackupSchedule> StartScheduleAsync(string flags = "")
    {
        var schedule = CreateSchedule(replication, flags);
        await schedule.RunOnceAsync(CancellationToken.None);
        return schedule;
    }

    private Task AddWorkerAndRunAsync(BackupSchedule schedule, int seconds)
    {
        AddWorker(replication);
        return RunForAsync(schedule, seconds);
    }

    private async Task RunForAsync(BackupSchedule schedule, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await schedule.RunOnceAsync(CancellationToken.None);
        }
    }
}
