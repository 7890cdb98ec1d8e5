using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>Snapshots are written in the background and replace the log up to their index.</summary>
public sealed class SnapshotTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Restart_AfterASnapshot_GivesTheSameState()
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = 200 });
        await cluster.PutKeysAsync(1000);
        var node = cluster.Nodes[0];
        await cluster.PutUntilAsync(() => node.Raft.SnapshotIndex >= 800);
        await cluster.PutKeysAsync(10, "tail");
        var hash = node.State.Hash;

        await node.RestartAsync();
        await cluster.WaitForLeaderAsync();

        node.State.RestoreCount.Should().Be(1);
        node.State.Hash.Should().Be(hash);
        node.State.AppliedEntries.Should().OnlyContain(entry => entry.Index > 800);
    }

    [Fact]
    public async Task Put_WhileASnapshotIsWritten_IsNotBlocked()
    {
        var stall = new Stall();
        await using var cluster = new TestCluster(1, options => options with { SnapshotInterval = 5 });
        var node = cluster.Nodes[0];
        node.State.BeforeSnapshotWrite = stall.WaitAsync;
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(10);
        await stall.Entered;

        await cluster.PutKeysAsync(50, "meanwhile");
        node.Raft.SnapshotIndex.Should().Be(0);
        stall.Release();
        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > 0);

        node.State.Values.Should().HaveCount(60);
    }

    [Fact]
    public async Task Snapshot_ThatCannotBeWritten_IsReportedAndRetried()
    {
        await using var cluster = new TestCluster(1, options => options with { SnapshotInterval = 5 });
        var node = cluster.Nodes[0];
        var time = new SkippingTimeProvider();
        node.Time = time;
        node.State.BeforeSnapshotWrite = () => throw new IOException("no space left on device");
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(10);
        await TestWait.UntilAsync(() => node.Raft.StateMachine.SnapshotProblem.Contains("no space left on device", StringComparison.Ordinal));
        Directory.EnumerateFiles(node.Folder, "*", SearchOption.AllDirectories).Should().NotContain(path => path.EndsWith(DurableFile.TempSuffix));
        node.Raft.IsLeader.Should().BeTrue("no other node could become leader");

        node.State.BeforeSnapshotWrite = null;
        time.Skip(TimeSpan.FromSeconds(5));

        await cluster.PutUntilAsync(() => node.Raft.SnapshotIndex > 0);
        await TestWait.UntilAsync(() => node.Raft.StateMachine.SnapshotProblem.Length == 0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Snapshot_ThatTheLeaderCannotWrite_TransfersLeadership()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var faulty = cluster.Leader;
        faulty.State.BeforeSnapshotWrite = () => throw new IOException("no space left on device");

        for (var i = 0; i < 40 && faulty.Raft.IsLeader; i++)
        {
            _ = await faulty.PutAsync("key", $"{i}");
        }

        await TestWait.UntilAsync(() => !faulty.Raft.IsLeader && cluster.Nodes.Any(node => node.Raft.IsLeader));
        faulty.Raft.StateMachine.SnapshotProblem.Should().Contain("no space left on device");
    }

    [Fact]
    public async Task Put_OfEntriesThatTakeLongToApply_TriggersASnapshot()
    {
        await using var cluster = new TestCluster(1, options => options with { SnapshotInterval = 10_000 });
        var node = cluster.Nodes[0];
        var time = new SkippingTimeProvider();
        node.Time = time;
        node.State.OnApplied = _ => time.Skip(TimeSpan.FromSeconds(1));
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();

        await cluster.PutKeysAsync(6);

        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > 0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Put_WhenTheLastSnapshotIsLargeAndOld_TriggersASnapshotEvenIfReplayWouldBeShort()
    {
        await using var cluster = new TestCluster(1, options => options with { SnapshotInterval = 10_000 });
        var node = cluster.Nodes[0];
        var time = new SkippingTimeProvider();
        node.Time = time;
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(20, new string('k', 1 << 20));
        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > 0);
        var firstSnapshotIndex = node.Raft.SnapshotIndex;
        node.State.OnApplied = _ => time.Skip(TimeSpan.FromMilliseconds(200));
        await cluster.PutKeysAsync(5);
        node.Raft.SnapshotIndex.Should().Be(firstSnapshotIndex, "the new entries would take only one second to replay, and the last snapshot is still recent");

        time.Skip(TimeSpan.FromMinutes(10));
        await cluster.PutKeysAsync(1, "later");

        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > firstSnapshotIndex);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Put_OfManyBytesInFewEntries_TriggersASnapshot()
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = 10_000 });
        var node = cluster.Nodes[0];
        var value = new string('v', 1 << 20);

        for (var i = 0; i < 20; i++)
        {
            (await node.PutAsync("key", value)).Should().NotBeNull();
        }

        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > 0);
    }

    [Fact]
    public async Task LaggingFollower_AfterCompaction_CatchesUpFromASnapshot()
    {
        await using var cluster = await TestCluster.StartAsync(
            3, options => options with { SnapshotInterval = 50, Timings = TestCluster.SteadyTimings });
        var lagging = cluster.Followers.First();
        await lagging.StopAsync();
        await cluster.PutKeysAsync(300);
        await cluster.PutUntilAsync(() => cluster.Leader.Raft.SnapshotIndex >= 250);

        await lagging.StartAsync();
        await cluster.WaitUntilInSyncAsync();

        lagging.State.RestoreCount.Should().BePositive();
        cluster.Nodes.Select(node => node.State.Hash).Distinct().Should().ContainSingle();
        await lagging.RestartAsync();
        await cluster.WaitUntilInSyncAsync();
        lagging.State.Values.Should().HaveSameCount(cluster.Leader.State.Values);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restart_WithMemberListsInTheLog_DoesNotApplyThemToTheState()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(5);
        var node = cluster.Followers.First();
        await cluster.WaitUntilInSyncAsync();

        await node.RestartAsync();
        await cluster.WaitUntilInSyncAsync();

        node.State.AppliedEntries.Should().HaveCount(5);
        node.Raft.Engine.Members.Should().HaveCount(3);
    }
}
