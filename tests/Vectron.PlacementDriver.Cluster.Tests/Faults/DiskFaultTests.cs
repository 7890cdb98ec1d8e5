using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// A leader whose disk fails stops acknowledging writes and loses leadership. The other nodes continue and keep every
/// acknowledged write.
/// </summary>
[Trait("Category", "Long")]
public sealed class DiskFaultTests(ITestOutputHelper output)
{
    public static TheoryData<string> FaultNames => ["FullDisk", "FailingDisk", "ReadOnlyDisk"];

    [SkippableTheory]
    [MemberData(nameof(FaultNames))]
    public async Task Leader_WhoseDiskRefusesWrites_ExitsAndLosesNothing(string faultName)
    {
        var skipReason = await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        var fault = FaultCatalog.All.Single(fault => fault.Name == faultName);
        await using var cluster = await FaultTestCluster.CreateWithDisksAsync();
        _ = await FaultTestCluster.TryWriteAsync(cluster.Nodes[0], 1);
        var leader = await cluster.GetLeaderAsync();
        var otherNodes = cluster.Nodes.Where(node => node != leader).ToArray();
        var addressBeforeFault = await WriteWithRetriesAsync(leader, 0);

        await fault.InjectAsync(cluster, new Random(1));
        var faultTimestamp = Stopwatch.GetTimestamp();
        var acknowledgedAddresses = new List<string> { addressBeforeFault };
        for (var i = 1; leader.Process.IsRunning && Stopwatch.GetElapsedTime(faultTimestamp) < Eventually.Limit; i++)
        {
            if (await TryWriteAsync(leader, i) is { } address)
            {
                acknowledgedAddresses.Add(address);
            }
        }

        var timeToExit = Stopwatch.GetElapsedTime(faultTimestamp);
        leader.Process.IsRunning.Should().BeFalse("a node that cannot write must exit; it printed\n" + leader.Process.Output);
        await Eventually.TrueAsync(() => FaultTestCluster.TryWriteAsync(otherNodes[0], 2), () => "the other nodes should keep serving");
        foreach (var otherNode in otherNodes)
        {
            var workers = await otherNode.Process.Client.ListWorkersAsync(new ListWorkersRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            workers.Workers.Select(worker => worker.RaftAddress).Should().Contain(acknowledgedAddresses, "acknowledged writes must never be lost");
        }

        output.WriteLine($"{faultName}: the leader exited after {timeToExit.TotalMilliseconds:F0} ms with code {await leader.Process.WaitForExitAsync()}, {acknowledgedAddresses.Count - 1} writes acknowledged after the fault, none lost");
        await fault.HealAsync(cluster);
        await cluster.RestartStoppedNodesAsync();
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Node_WhoseDiskFills_ExitsAndRecoversOnceSpaceIsFreed(bool isLeader)
    {
        var skipReason = await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        await using var cluster = await FaultTestCluster.CreateWithDisksAsync();
        _ = await FaultTestCluster.TryWriteAsync(cluster.Nodes[0], 1);
        var victim = isLeader ? await cluster.GetLeaderAsync() : await cluster.GetRandomFollowerAsync(new Random(1));
        var otherNode = cluster.Nodes.First(node => node != victim);
        var acknowledgedAddresses = new List<string>();

        victim.Disk!.FillUntilFreeBytesAtMost(28L << 20);

        // Fill the victim's disk gradually, while sending writes to the victim and to one other node. The victim must
        // exit before its disk is completely full.
        for (var number = 0; victim.Process.IsRunning && victim.Disk.FreeBytes > 1 << 20; number += 2)
        {
            victim.Disk.FillOneMebibyte();
            await WriteAndRecordAsync(victim, number);
            await WriteAndRecordAsync(otherNode, number + 1);
        }

        await Eventually.TrueAsync(
            async () =>
            {
                await WriteAndRecordAsync(otherNode, 500);
                return !victim.Process.IsRunning;
            },
            () => "a node with a full disk must exit; it printed\n" + victim.Process.Output);
        (await victim.Process.WaitForExitAsync()).Should().Be(DiskFault.LogFailedExitCode, victim.Process.Output);
        victim.Process.Output.Should().Contain("is full:").And.Contain("Free some space and start again");
        output.WriteLine($"the node exited with {victim.Disk.FreeBytes} bytes left and {acknowledgedAddresses.Count} writes acknowledged");

        // Until space is freed, a restart fails too, with exit code 3 (data directory refused).
        victim.Process.Start();
        (await victim.Process.WaitForExitAsync()).Should().Be(3, victim.Process.Output);
        await Eventually.TrueAsync(() => WriteAndRecordAsync(otherNode, 600), () => "the other nodes should keep serving");
        for (var number = 601; number < 620; number++)
        {
            await WriteAndRecordAsync(otherNode, number);
        }

        victim.Disk.DeleteFiller();
        await cluster.RestartStoppedNodesAsync();
        foreach (var node in cluster.Nodes)
        {
            var workers = await node.Process.Client.ListWorkersAsync(new ListWorkersRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            workers.Workers.Select(worker => worker.RaftAddress).Should().Contain(acknowledgedAddresses, "every node must have all acknowledged writes");
        }

        _ = await WriteWithRetriesAsync(victim, 700);

        async Task<bool> WriteAndRecordAsync(FaultTestNode node, int number)
        {
            var address = await TryWriteAsync(node, number);
            acknowledgedAddresses.AddRange(address is null ? [] : [address]);
            return address is not null;
        }
    }

    [SkippableFact]
    public async Task Leader_WhoseDiskStalls_IsReplacedAndLosesNothing()
    {
        var skipReason = await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        var fault = FaultCatalog.All.Single(fault => fault.Name == "StalledDisk");
        await using var cluster = await FaultTestCluster.CreateWithDisksAsync();
        _ = await FaultTestCluster.TryWriteAsync(cluster.Nodes[0], 1);
        var leader = await cluster.GetLeaderAsync();
        var acknowledgedAddresses = new List<string> { await WriteWithRetriesAsync(leader, 0) };

        await fault.InjectAsync(cluster, new Random(1));
        var stallTimestamp = Stopwatch.GetTimestamp();
        var otherNode = cluster.Nodes.First(node => node != leader);
        await Eventually.TrueAsync(() => FaultTestCluster.TryWriteAsync(otherNode, 2), () => "the other nodes should elect a leader");
        output.WriteLine($"another node accepted a write {Stopwatch.GetElapsedTime(stallTimestamp).TotalMilliseconds:F0} ms after the leader's disk stalled");
        acknowledgedAddresses.Add(await WriteWithRetriesAsync(otherNode, 1));
        await fault.HealAsync(cluster);
        await cluster.RestartStoppedNodesAsync();

        leader.Process.IsRunning.Should().BeTrue("a stalled disk must not stop the node");
        foreach (var node in cluster.Nodes)
        {
            var workers = await node.Process.Client.ListWorkersAsync(new ListWorkersRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            workers.Workers.Select(worker => worker.RaftAddress).Should().Contain(acknowledgedAddresses);
        }
    }

    // Each write registers a worker and returns its address. This method retries, because a busy machine may not
    // respond in time.
    private static async Task<string> WriteWithRetriesAsync(FaultTestNode node, int number) =>
        (await Eventually.ResultAsync(() => TryWriteAsync(node, number), address => address is not null))!;

    private static async Task<string?> TryWriteAsync(FaultTestNode node, int number)
    {
        var address = $"127.0.0.1:{10_000 + number}";
        try
        {
            _ = await node.Process.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = address, RaftAddress = address }, deadline: DateTime.UtcNow.AddSeconds(1));
            return address;
        }
        catch (RpcException)
        {
            return null;
        }
    }
}
