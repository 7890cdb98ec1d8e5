using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

public sealed class DiskMonitorTests
{
    private static readonly ReplicationOptions Options = new()
    {
        NodeId = 1,
        ClusterNumber = 1,
        InitialMembers = [],
        DataDirectory = "unused",
    };

    // A write is slow beyond 200 ms.
    [Theory]
    [InlineData(300, 0, 0, true)]
    [InlineData(190, 20, 0, true)]
    [InlineData(300, 900, 0, true)]
    [InlineData(5, 300, 0, false)]
    [InlineData(5, 0, 300, false)]
    [InlineData(100, 80, 80, false)]
    public void SlowWrites_AreBlamedOnTheDiskOnlyForItsOwnTime(
        int diskMs, int processorWaitMs, int collectorMs, bool isDiskSlow)
    {
        var time = new FakeTimeProvider();
        using var log = new RecordingLogger();
        var pauses = new ThreadPauses(ThreadId: 1, TimeSpan.Zero, TimeSpan.Zero);
        var disk = new DiskMonitor(Options, time, log) { MeasurePauses = () => pauses };

        for (var count = 1; count <= 3; count++)
        {
            disk.BeginWrite();
            time.Advance(TimeSpan.FromMilliseconds(diskMs + processorWaitMs + collectorMs));
            pauses = pauses with
            {
                ForProcessor = TimeSpan.FromMilliseconds(count * processorWaitMs),
                ForCollector = TimeSpan.FromMilliseconds(count * collectorMs),
            };
            disk.EndWrite();
        }

        (disk.SlowWritesMessage.Length > 0).Should().Be(isDiskSlow);
        disk.InterruptedWriteCount.Should().Be(isDiskSlow ? 0 : 3);
        log.Lines.Should().ContainSingle().Which.Should().Contain(isDiskSlow ? "faster disk" : "for a processor");
    }

    [Fact]
    public async Task SlowWrites_AreReportedInTheLogAndToOperators()
    {
        var time = new SkippingTimeProvider();
        var writeTime = TimeSpan.Zero;
        await using var cluster = new TestCluster(
            1, options => options with { BeforeLogWrite = () => time.Skip(writeTime) });
        var node = cluster.Nodes[0];
        node.Time = time;
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();

        // The clock skips more time than a busy machine could pause the thread for.
        writeTime = TimeSpan.FromSeconds(30);
        await cluster.PutKeysAsync(3);

        node.Log.Lines.Should().ContainMatch("Warning 2111 A write to the log took*");
        node.Raft.Disk.SlowWritesMessage.Should().Match("recent writes to the log took up to * ms, and should take*");
    }

    [Fact]
    public void Pauses_OfAWriteThatEndsOnAnotherThread_AreOnlyTheCollectors()
    {
        var before = new ThreadPauses(ThreadId: 1, TimeSpan.Zero, TimeSpan.Zero);
        var after = new ThreadPauses(ThreadId: 2, TimeSpan.FromHours(1), TimeSpan.FromSeconds(1));

        after.Since(before).Should().Be(TimeSpan.FromSeconds(1));
    }
}
