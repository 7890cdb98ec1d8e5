using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Replication.Tests.Stopping;

/// <summary>A stop runs all its steps whatever fails, and hides no real failure.</summary>
public sealed class NodeStopTests : IDisposable
{
    private readonly TestFolder folder = new();
    private readonly RecordingLogger log = new();

    // The peers never answer, so that FirstStart keeps running like the other loops.
    private ReplicationOptions Options => new()
    {
        NodeId = 1,
        ClusterNumber = 7,
        InitialMembers = [CreateMember(1), CreateMember(2), CreateMember(3)],
        DataDirectory = folder.Path,
        ConnectCallback = (_, _) => throw new IOException("this test has no network"),
    };

    public void Dispose()
    {
        folder.Dispose();
        log.Dispose();
    }

    [Theory]
    [InlineData(nameof(Watchdog))]
    [InlineData(nameof(FirstStart))]
    [InlineData(nameof(MovedMemberFinder))]
    [InlineData(nameof(RemovalCheck))]
    [InlineData(nameof(StateComparison))]
    [InlineData(nameof(WipedMemberMonitor))]
    [InlineData(nameof(UnreachableLeaderMonitor))]
    [InlineData(nameof(LostFileMonitor))]
    public async Task Stop_WhileALoopIsFailing_WarnsAndReleasesTheDirectory(string loop)
    {
        var clock = new FailingLoopClock(loop);
        var host = await StartAsync(clock);
        await clock.ArmAsync().WaitAsync(TestWait.Timeout);

        await host.StopAsync(CancellationToken.None);
        await host.DisposeAsync();

        log.HasLineContaining("Warning", FailingLoopClock.Reason).Should().BeTrue();
        host.Failure.IsCompleted.Should().BeFalse();
        await ReopenAsync();
    }

    [Fact]
    public async Task Stop_WithoutAFailure_ReportsNoLoop()
    {
        await using var host = await StartAsync(TimeProvider.System);

        await host.StopAsync(CancellationToken.None);

        log.HasLineContaining("background loop").Should().BeFalse();
    }

    [Fact]
    public async Task Loop_ThatFails_FailsTheNode()
    {
        var host = await StartAsync(new FailingLoopClock(nameof(LostFileMonitor)) { FailsAtOnce = true });
        log.HasLineContaining("Error 2219", nameof(LostFileMonitor), FailingLoopClock.Reason).Should().BeTrue();

        var failure = await host.Failure.WaitAsync(TestWait.Timeout);

        failure.Message.Should().Contain(nameof(LostFileMonitor)).And.Contain(FailingLoopClock.Reason);
        host.Role.Should().Be(RaftRole.Stopped);
        await host.DisposeAsync();
        await ReopenAsync();
    }

    [Fact]
    public async Task SendLoop_ThatFails_FailsTheNode()
    {
        var clock = new FailingLoopClock(nameof(ProposalBatcher)) { FailsAtOnce = true };

        // A node takes no proposal until its cluster is founded, which it can do alone only as the sole member.
        var alone = Options with { InitialMembers = [CreateMember(1)] };
        var host = ReplicationHost.Open(alone, log, clock);
        await host.StartAsync(CancellationToken.None);
        await TestWait.UntilAsync(() => host.Current.Identity is not null);

        // The loop needs a timer only when more batches are waiting than may be in flight.
        for (var i = 0; i < 400; i++)
        {
            var creation = new CreateCollection($"docs-{i}", 4, Distance.Cosine);
            _ = host.ProposeAsync(creation, key: null, DateTime.MaxValue, CancellationToken.None);
        }

        var failure = await host.Failure.WaitAsync(TestWait.Timeout);
        failure.Message.Should().Contain(nameof(ProposalBatcher)).And.Contain(FailingLoopClock.Reason);
        await Assert.ThrowsAsync<RpcException>(() => host.DisposeAsync().AsTask());
        await ReplicationHost.Open(alone, log, TimeProvider.System).DisposeAsync();
    }

    [Fact]
    public async Task Stop_WhenTheLeadershipTransferFails_StillStopsTheNode()
    {
        // The host's only timer is the timeout of the transfer.
        var clock = new FailingLoopClock(nameof(ReplicationHost)) { FailsAtOnce = true };
        await using var host = await StartAsync(clock);

        await Assert.ThrowsAsync<RpcException>(() => host.StopAsync(CancellationToken.None));

        clock.HasSeenStop.Should().BeTrue();
    }

    [Fact]
    public async Task Dispose_WhenItsFirstStepFails_ThrowsAndReleasesTheDirectory()
    {
        var node = RaftNode.Open(Options, new KeyValueState(), log, TimeProvider.System);
        await node.StartAsync(CancellationToken.None);
        _ = node.Lifetime.Register(() => throw new InvalidOperationException("injected failure"));

        var dispose = () => node.DisposeAsync().AsTask();

        await dispose.Should().ThrowAsync<InvalidOperationException>().WithMessage("injected failure");
        await ReopenAsync();
    }

    [Fact]
    public async Task Dispose_WhenTheLastWriteFails_ReportsTheDiskErrorAndReleasesTheDirectory()
    {
        var options = Options with { BeforeLogWrite = () => throw new IOException("the disk is gone") };
        var node = RaftNode.Open(options, new KeyValueState(), log, TimeProvider.System);
        await node.StartAsync(CancellationToken.None);
        await node.StopAsync(CancellationToken.None);
        _ = await node.Engine.AuditTrail.AppendAsync(new BinaryLogEntry { Content = default, Term = node.Term });

        await node.DisposeAsync();

        node.Failure.IsCompleted.Should().BeTrue();
        log.HasLineContaining("Critical 2204", nameof(IOException)).Should().BeTrue();
        await ReopenAsync();
    }

    [Fact]
    public async Task Write_AfterTheLogIsClosed_DoesNotCountAsADiskError()
    {
        var closed = await LogFixture.OpenAsync(folder.Path);
        await closed.DisposeAsync();

        await Assert.ThrowsAnyAsync<Exception>(async () => await closed.Log.IncrementTermAsync(default, default));

        (await closed.Log.Failed.WaitAsync(TestWait.Timeout)).Should().BeOfType<ObjectDisposedException>();
    }

    private static InitialMember CreateMember(ulong nodeId) => new(nodeId, PeerAddress.Parse($"127.0.0.1:{nodeId}"));

    private async Task<ReplicationHost> StartAsync(TimeProvider time)
    {
        var host = ReplicationHost.Open(Options, log, time);

        // Keep the loops off the test framework's few threads, because the clock blocks one of them.
        await Task.Run(() => host.StartAsync(CancellationToken.None));
        return host;
    }

    // Throws if the directory is still locked.
    private ValueTask ReopenAsync() => ReplicationHost.Open(Options, log, TimeProvider.System).DisposeAsync();
}
