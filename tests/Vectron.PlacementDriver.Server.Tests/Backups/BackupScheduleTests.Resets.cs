using System.Text;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.StateMachine.Freezing;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

/// <summary>The backups of nodes that were reset to older data, and backups that a tool has rewritten.</summary>
public sealed partial class BackupScheduleTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewerBackup_StaysForGood_AlthoughItsIdsAreGivenOutAgain(bool isClientFirst)
    {
        var newer = await ResetToOlderDataAsync();
        if (isClientFirst)
        {
            CreateDocs();
        }

        using var schedule = await StartScheduleAsync();
        if (!isClientFirst)
        {
            CreateDocs();
        }

        replication.Apply(new StateMachine.Collections.DeleteCollection("docs")).IsAccepted.Should().BeTrue();
        await TakeBackupsAsync(replication, count: 6);

        BackupFiles.Should().HaveCount(4).And.Contain(newer);
        notices.GetRecent().Should().ContainSingle().Which.Should().ContainAll(newer, "Restore that backup");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewerBackup_IsReported_UntilAFreezeEndsOrItIsMoved(bool isMoved)
    {
        var newer = await ResetToOlderDataAsync();
        using var schedule = await StartScheduleAsync();
        await RunForAsync(schedule, seconds: 2);
        notices.GetRecent().Should().ContainSingle().Which.Should().Contain(newer);
        log.Lines.Should().ContainSingle(line => line.Level == LogLevel.Error).Which.Message.Should()
            .ContainAll(newer, "Restore that backup");

        if (isMoved)
        {
            File.Move(newer, Path.Combine(root, "moved.jsonl"));
        }
        else
        {
            replication.Apply(new DeclareRestore(""));
            replication.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();
        }

        await RunForAsync(schedule, seconds: 1);
        notices.GetRecent().Should().BeEmpty();
        await TakeBackupsAsync(replication, count: 6);
        notices.GetRecent().Should().BeEmpty();
        File.Exists(newer).Should().Be(!isMoved);
    }

    [Fact]
    public async Task NewerBackup_FoundBeforeTheFirstTick_HasItsIdsSkippedAndStaysReported()
    {
        var newer = await ResetToOlderDataAsync();
        var lostNextId = BackupOutline.ReadTotals(newer).NextShardId;
        using var schedule = CreateSchedule(replication);

        await schedule.ReviewOnceAsync();
        CreateDocs();
        await RunForAsync(schedule, seconds: 2);

        replication.Current.Shards.Keys.Should().NotBeEmpty().And.OnlyContain(id => id > lostNextId);
        notices.GetRecent().Should().ContainSingle().Which.Should().Contain(newer);
    }

    [Fact]
    public async Task Restart_WithoutAReset_ReportsNothing()
    {
        await TakeBackupsAsync(replication, count: 2);
        time.Advance(TimeSpan.FromSeconds(1));
        CreateDocs();

        await TakeBackupsAsync(replication, count: 2);

        notices.GetRecent().Should().BeEmpty();
        Directory.GetFiles(BackupDirectory).Should().Equal(Directory.GetFiles(BackupDirectory, "*.jsonl"));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task RewrittenBackup_IsIntactAndOfItsCluster_ButFailsTheExactCheck(string encoding)
    {
        await TakeBackupsAsync(replication, count: 1);
        var file = BackupFiles.Single();
        var text = (await File.ReadAllTextAsync(file)).ReplaceLineEndings("\r\n");
        await File.WriteAllTextAsync(file, text, Encoding.GetEncoding(encoding));

        BackupContent.IsIntact(file).Should().BeTrue();
        BackupOutline.ReadTotals(file).ClusterUid.Should().Be(replication.Current.Identity!.Uid);
        FluentActions.Invoking(() => BackupContent.Verify(file, replication.Current)).Should().Throw<IOException>();

        await File.WriteAllTextAsync(file, text.Replace("worker-1", "worker-7", StringComparison.Ordinal));
        BackupContent.IsIntact(file).Should().BeFalse();
    }

    // Returns the only backup with the collection that the reset has lost.
    private async Task<string> ResetToOlderDataAsync()
    {
        using var schedule = await StartScheduleAsync();
        var olderState = replication.Current;
        CreateDocs();
        await RunForAsync(schedule, seconds: 30);
        replication.Restore(olderState);
        return ExtraFiles.Single();
    }
}
