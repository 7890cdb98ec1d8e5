using System.Diagnostics;
using Vectron.PlacementDriver.Testing.Processes;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Kills, pauses or stops nodes of a three-process cluster while clients use all three.</summary>
[Trait("Subject", "Consensus")]
public sealed class FailoverTests(ITestOutputHelper output)
{
    private const int WritesBetweenFaults = 30;

    // This one is short although it takes seconds, so that tests/run kills a real leader once.
    [Fact]
    public Task Writes_LeaderKilled_NothingIsLostOrStale() =>
        KillLeaderAsync(clientPause: TimeSpan.FromMilliseconds(250));

    [Fact]
    [Trait("Category", "Long")]
    public Task Writes_LeaderKilledUnderFullLoad_NothingIsLostOrStale() => KillLeaderAsync(clientPause: TimeSpan.Zero);

    [LinuxFact("sends signals")]
    [Trait("Category", "Long")]
    public async Task Writes_LeaderPaused_NothingIsLostOrStale()
    {
        await using var cluster = await ClusterUnderLoad.StartAsync();
        var leader = await cluster.Processes.GetLeaderAsync();

        var faultTimestamp = Stopwatch.GetTimestamp();
        leader.SendSignal(Signals.Stop);
        try
        {
            await cluster.ReportWriteGapAsync(output, faultTimestamp, "SIGSTOP of the leader");
        }
        finally
        {
            leader.SendSignal(Signals.Continue);
        }

        await leader.WaitUntilReadyAsync();
        await cluster.StopAndVerifyAsync();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Writes_FollowerKilled_StillSucceed()
    {
        await using var cluster = await ClusterUnderLoad.StartAsync();
        var leader = await cluster.Processes.GetLeaderAsync();
        var follower = cluster.Processes.Nodes.First(node => node != leader);

        await follower.KillAsync();
        await cluster.Workload.WaitForMoreWritesAsync(WritesBetweenFaults);
        (await cluster.Processes.GetLeaderAsync()).Should().BeSameAs(leader, "losing a follower must not change the leader");
        follower.Start();
        await follower.WaitUntilReadyAsync();

        await cluster.StopAndVerifyAsync();
    }

    [LinuxFact("sends signals")]
    [Trait("Category", "Long")]
    public async Task Writes_AllNodesKilledAtOnceAndRestarted_NothingIsLost()
    {
        await using var cluster = await ClusterUnderLoad.StartAsync();

        foreach (var node in cluster.Processes.Nodes)
        {
            node.SendSignal(Signals.Kill);
        }

        await Task.WhenAll(cluster.Processes.Nodes.Select(node => node.WaitForExitAsync()));
        cluster.Processes.StartAll();
        await cluster.Processes.WaitUntilReadyAsync();
        await cluster.Workload.WaitForMoreWritesAsync(WritesBetweenFaults);

        await cluster.StopAndVerifyAsync();
    }

    [LinuxFact("sends signals")]
    [Trait("Category", "Long")]
    public async Task Stop_LeaderUnderLoad_TransfersLeadershipAndExitsWithZero()
    {
        await using var cluster = await ClusterUnderLoad.StartAsync();
        var leader = await cluster.Processes.GetLeaderAsync();

        var faultTimestamp = Stopwatch.GetTimestamp();
        leader.SendSignal(Signals.Terminate);
        (await leader.WaitForExitAsync()).Should().Be(0, leader.Output);
        await cluster.ReportWriteGapAsync(output, faultTimestamp, "SIGTERM of the leader");
        leader.Start();
        await leader.WaitUntilReadyAsync();

        await cluster.StopAndVerifyAsync();
    }

    [LinuxFact("sends signals")]
    [Trait("Category", "Long")]
    public async Task Stop_AllNodesAtOnce_AllExitWithZero()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);

        foreach (var node in cluster.Nodes)
        {
            node.SendSignal(Signals.Terminate);
        }

        foreach (var node in cluster.Nodes)
        {
            (await node.WaitForExitAsync()).Should().Be(0, node.Output);
        }
    }

    private async Task KillLeaderAsync(TimeSpan clientPause)
    {
        await using var cluster = await ClusterUnderLoad.StartAsync(clientPause);
        var leader = await cluster.Processes.GetLeaderAsync();

        var faultTimestamp = Stopwatch.GetTimestamp();
        await leader.KillAsync();
        await cluster.ReportWriteGapAsync(output, faultTimestamp, "SIGKILL of the leader");
        leader.Start();
        await leader.WaitUntilReadyAsync();

        await cluster.StopAndVerifyAsync();
    }

    /// <summary>A cluster with one worker and running clients.</summary>
    private sealed class ClusterUnderLoad(ProcessCluster processes, ReadWriteWorkload workload) : IAsyncDisposable
    {
        public ProcessCluster Processes => processes;

        public ReadWriteWorkload Workload => workload;

        public static async Task<ClusterUnderLoad> StartAsync(TimeSpan clientPause = default)
        {
            var processes = await ProcessCluster.StartAsync(3, "-shards-per-collection", "1", "-unhealthy-after", "1h");
            await processes.EnrollWorkerAsync();
            var loaded = new ClusterUnderLoad(processes, new ReadWriteWorkload(processes, clientPause));
            loaded.Workload.Start();
            await loaded.Workload.WaitForMoreWritesAsync(WritesBetweenFaults);
            return loaded;
        }

        /// <summary>Waits for writes to resume after a fault, and reports the longest gap between them.</summary>
        /// <param name="output">Receives the report.</param>
        /// <param name="faultTimestamp">When the fault was injected, from <see cref="Stopwatch.GetTimestamp"/>.</param>
        /// <param name="faultName">The fault's name in the report.</param>
        public async Task ReportWriteGapAsync(ITestOutputHelper output, long faultTimestamp, string faultName)
        {
            await Workload.WaitForMoreWritesAsync(WritesBetweenFaults);
            output.WriteLine($"{faultName}: no write acknowledged for {Workload.GetLongestGapSince(faultTimestamp).TotalMilliseconds:F0} ms");
            output.WriteLine($"early elections: {Processes.Nodes.Sum(node => node.EarlyElectionCount)}");
        }

        public async Task StopAndVerifyAsync()
        {
            await Workload.StopAsync();
            Workload.Violations.Should().BeEmpty();
            Workload.ReadCount.Should().BePositive();
            (await Processes.GetStateHashesAsync()).Distinct().Should().ContainSingle("nodes at the same index must have the same state");
            foreach (var node in Processes.Nodes)
            {
                (await node.GetCollectionNamesAsync()).Should().Contain(Workload.AcknowledgedCollections);
            }
        }

        public async ValueTask DisposeAsync()
        {
            await Workload.DisposeAsync();
            await Processes.DisposeAsync();
        }
    }
}
