using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>A node that cannot reach the others must not flood its log output.</summary>
public sealed class LibraryLogTests
{
    // Short timeouts are safe here, because no other node is running.
    private static readonly RaftTimings FastTimings = TestCluster.Timings with
    {
        ElectionTimeoutMin = TimeSpan.FromMilliseconds(100),
        ElectionTimeoutMax = TimeSpan.FromMilliseconds(200),
        HeartbeatInterval = TimeSpan.FromMilliseconds(10),
    };

    [Fact]
    [Trait("Category", "Long")]
    public async Task Logging_OfRepeatedFailedElections_StaysAtDebugLevel()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var survivor = cluster.Nodes[0];
        await cluster.Nodes[1].StopAsync();
        await cluster.Nodes[2].StopAsync();
        survivor.Options = survivor.Options with { Timings = FastTimings };
        await survivor.RestartAsync();
        await WaitForElectionsAsync(survivor, 3);

        var initialCount = CountNonDebugLines(survivor);
        await WaitForElectionsAsync(survivor, 10);

        CountNonDebugLines(survivor).Should().Be(initialCount);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Logging_OfAttemptsToSendASnapshotToAStoppedFollower_StaysAtDebugLevel()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        await cluster.Followers.First().StopAsync();
        var snapshotLogLines = cluster.Nodes.SelectMany(node => node.Log.Lines).Where(line => line.Contains("Installing snapshot", StringComparison.Ordinal));

        await cluster.PutUntilAsync(snapshotLogLines.Any);

        snapshotLogLines.Should().AllSatisfy(line => line.Should().StartWith(nameof(LogLevel.Debug)));
    }

    [Fact]
    public void RoutineEvent_WithAnException_KeepsItsLevel()
    {
        using var log = new RecordingLogger();
        var logger = new DotNextLogger(log);

        logger.Log(LogLevel.Warning, 74010, "unavailable", exception: null, (text, _) => text);
        logger.Log(LogLevel.Warning, 74010, "unavailable", new IOException(), (text, _) => text);

        log.Lines.Select(line => line.Split(' ')[0]).Should().Equal("Debug", "Warning");
    }

    // gRPC logs any exception other than RpcException as an error, and answers UNKNOWN.
    [Fact]
    public async Task Call_ThatDotNextCancelsAtAStop_FailsAsUnavailable()
    {
        var flush = new Stall();
        await using var follower = await StandaloneFollower.StartAsync(
            node => node.BeforeFlush = token => flush.WaitAsync().WaitAsync(token));
        var append = follower.AppendAsync(1, 0, 0, 0, StandaloneFollower.CreateEntry(1, "a=1"));
        await flush.Entered;

        await follower.Node.Raft.Engine.StopAsync();

        var failure = await Assert.ThrowsAsync<RpcException>(() => append);
        flush.Release();
        failure.StatusCode.Should().Be(StatusCode.Unavailable);
    }

    private static int CountNonDebugLines(TestNode node) => node.Log.Lines.Count(line => !line.StartsWith(nameof(LogLevel.Debug), StringComparison.Ordinal));

    // Each election logs a DotNext event (id 74006 or 74002) at debug level, so count those lines.
    private static async Task WaitForElectionsAsync(TestNode node, int count)
    {
        var initialCount = CountElections();
        await TestWait.UntilAsync(() => CountElections() >= initialCount + count);

        int CountElections() => node.Log.Lines.Count(line => line.Contains("74006", StringComparison.Ordinal) || line.Contains("74002", StringComparison.Ordinal));
    }
}
