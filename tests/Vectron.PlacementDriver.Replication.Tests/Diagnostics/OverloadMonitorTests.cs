using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Diagnostics;

/// <summary>The node has two cores and a heap limit of 100 MiB. By default, it uses both cores.</summary>
public sealed class OverloadMonitorTests : IDisposable
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger log = new();
    private readonly OverloadMonitor monitor;
    private (double Cores, double WaitShare, double PauseShare, int HeapMebibytes) load = (2, 0, 0, 10);
    private string[] callers = [];
    private long delayCount;
    private int measurementCount;

    public OverloadMonitorTests() => monitor = new OverloadMonitor(Measure, time, log, () => callers);

    public void Dispose() => log.Dispose();

    [Theory]
    [InlineData(1.9, 0, 0, 10, false)] // It uses all its cores.
    [InlineData(0.2, 0.8, 0, 10, false)] // A quota or another program keeps it waiting.
    [InlineData(0.2, 0.8, 0.01, 90, false)] // The full heap is not what delays it.
    [InlineData(1, 0, 0.5, 10, false)] // The collector is busy, but has room.
    [InlineData(1, 0, 0.15, 10, null)]
    [InlineData(1, 0, 0.15, 90, true)]
    [InlineData(1.9, 1, 0.5, 90, true)]
    [InlineData(0.5, 0.1, 0.05, 90, null)] // The delays have another cause, such as the disk.
    public void RepeatedDelays_AreExplainedByTheMeasurements(
        double cores, double waitShare, double pauseShare, int heapMebibytes, bool? expectedToLackMemory)
    {
        load = (cores, waitShare, pauseShare, heapMebibytes);

        var lacksMemory = Run(seconds: 40, delaysPerSecond: 1)?.LacksMemory;

        lacksMemory.Should().Be(expectedToLackMemory);
    }

    [Fact]
    public void Overload_NamesTheHeaviestCallers()
    {
        callers = ["a calls ListWorkers", "b calls Heartbeat"];

        Run(seconds: 40, delaysPerSecond: 1)!.Measurements.Should()
            .EndWith(". Its heaviest callers: a calls ListWorkers; b calls Heartbeat");
    }

    [Fact]
    public void BusyNode_WithDelaysOnlyAtItsStart_MeasuresNothing()
    {
        Run(seconds: 19, delaysPerSecond: 100).Should().BeNull();
        Run(seconds: 100, delaysPerSecond: 0).Should().BeNull();

        measurementCount.Should().Be(0);
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(40, 1000)]
    public void OccasionalStalls_AreNoOverload(int secondsBetween, int delaysPerStall)
    {
        for (var stall = 0; stall < 20; stall++)
        {
            Run(secondsBetween, delaysPerSecond: 0);
            Run(seconds: 1, delaysPerStall).Should().BeNull();
        }
    }

    [Fact]
    public void Overload_IsLoggedOnce_AndEndsAMinuteAfterTheDelays()
    {
        load = (0.25, 2, 0.4, 90);
        Run(seconds: 300, delaysPerSecond: 1);

        Run(seconds: 60, delaysPerSecond: 0).Should().NotBeNull();
        Run(seconds: 1, delaysPerSecond: 0).Should().BeNull();
        log.Lines.Select(line => line.Trim()).Should().Equal(
            "Warning 2500 This node is overloaded, and lacks memory: in 15 s, it used 0.25 cores, "
                + "its threads together waited 30 s for one, and garbage collection paused it for 6 s; "
                + "its heap takes 90 of 100 MiB",
            "Information 2501 This node is no longer overloaded");
    }

    [Fact]
    public void ProcessorWait_IsTheSecondNumberOfTheKernel() =>
        ProcessorWait.Parse("1000000 2500000000 7\n").Should().Be(TimeSpan.FromSeconds(2.5));

    [SkippableFact]
    public void Measure_OnLinux_ReadsTheWaitsOfRealThreads()
    {
        Skip.IfNot(File.Exists("/proc/thread-self/schedstat"), "the kernel does not report waits for a processor");

        ResourceUsage.Measure().ThreadWaits.Should().ContainKey($"{Environment.ProcessId}");
        ThreadPauses.Measure().ForProcessor.Should().NotBeNull();
    }

    private NodeOverload? Run(int seconds, int delaysPerSecond)
    {
        NodeOverload? overload = null;
        for (var second = 0; second < seconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            delayCount += delaysPerSecond;
            overload = monitor.Check(delayCount);
        }

        return overload;
    }

    private ResourceUsage Measure()
    {
        measurementCount++;
        var age = time.GetUtcNow() - time.Start;
        var waits = new Dictionary<string, TimeSpan> { ["1"] = age * load.WaitShare };
        return new ResourceUsage(
            age * load.Cores, ProcessorCount: 2, waits, age * load.PauseShare, load.HeapMebibytes << 20, 100 << 20);
    }
}
