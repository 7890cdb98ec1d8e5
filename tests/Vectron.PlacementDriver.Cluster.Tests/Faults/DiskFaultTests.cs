using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// A leader whose disk fails stops acknowledging writes and loses leadership. The other nodes continue and keep every
/// acknowledged write.
/// </summary>
[Trait("Category", "Long")]
public sealed class DiskFaultTests(ITestOutputHelper output)
{
    public static TheoryData<string> Faults => ["FullDisk", "FailingDisk", "ReadOnlyDisk"];

    [SkippableTheory]
    [MemberData(nameof(Faults))]
    public async Task Leader_WhoseDiskRefusesWrites_ExitsAndLosesNothing(string name)
    {
        var skipReason = await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        var fault = FaultCatalog.All.Single(fault => fault.Name == name);
        await using var ground = await FaultGround.CreateWithDisksAsync();
        _ = await FaultGround.CanWriteAsync(ground.Nodes[0], 1);
        var leader = await ground.LeaderAsync();
        var others = ground.Nodes.Where(node => node != leader).ToArray();
        var before = await MustWriteAsync(leader, 0);

        await fault.StartAsync(ground, new Random(1));
        var faultTime = Stopwatch.GetTimestamp();
        var acknowledged = new List<string> { before };
        for (var i = 1; leader.Process.IsRunning && Stopwatch.GetElapsedTime(faultTime) < Eventually.Limit; i++)
        {
            if (await WriteAsync(leader, i) is { } address)
            {
                acknowledged.Add(address);
            }
        }

        var timeToExit = Stopwatch.GetElapsedTime(faultTime);
        leader.Process.IsRunning.Should().BeFalse("a node that cannot write must exit; it printed\n" + leader.Process.Output);
        await Eventually.TrueAsync(() => FaultGround.CanWriteAsync(others[0], 2), () => "the other nodes should keep serving");
        foreach (var other in others)
        {
            var workers = await other.Process.Client.ListWorkersAsync(new ListWorkersRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            workers.Workers.Select(worker => worker.RaftAddress).Should().Contain(acknowledged, "acknowledged writes must never be lost");
        }

        output.WriteLine($"{name}: the leader exited after {timeToExit.TotalMilliseconds:F0} ms with code {await leader.Process.WaitForExitAsync()}, {acknowledged.Count - 1} writes acknowledged after the fault, none lost");
        await fault.HealAsync(ground);
        await ground.RestoreAsync();
    }

    [SkippableTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Node_WhoseDiskFills_ExitsAndRecoversOnceSpaceIsFreed(bool leads)
    {
        var skipReason = await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        await using var ground = await FaultGround.CreateWithDisksAsync();
        _ = await FaultGround.CanWriteAsync(ground.Nodes[0], 1);
        var victim = leads ? await ground.LeaderAsync() : await ground.FollowerAsync(new Random(1));
        var other = ground.Nodes.First(node => node != victim);
        var acknowledged = new List<string>();

        victim.Disk!.FillUpTo(28L << 20);

        // Fill the disk gradually while writing through both nodes. The node must exit before the disk is completely
        // full.
        for (var number = 0; victim.Process.IsRunning && victim.Disk.Room > 1 << 20; number += 2)
        {
            victim.Disk.FillMore();
            await WriteAndRecordAsync(victim, number);
            await WriteAndRecordAsync(other, number + 1);
        }

        await Eventually.TrueAsync(
            async () =>
            {
                await WriteAndRecordAsync(other, 500);
                return !victim.Process.IsRunning;
            },
            () => "a node with a full disk must exit; it printed\n" + victim.Process.Output);
        (await victim.Process.WaitForExitAsync()).Should().Be(DiskFault.Broken, victim.Process.Output);
        victim.Process.Output.Should().Contain("is full:").And.Contain("Free some space and start again");
        output.WriteLine($"the node exited with {victim.Disk.Room} bytes left and {acknowledged.Count} writes acknowledged");

        // Until space is freed, a restart fails too and changes nothing.
        victim.Process.Start();
        (await victim.Process.WaitForExitAsync()).Should().Be(3, victim.Process.Output);
        await Eventually.TrueAsync(() => WriteAndRecordAsync(other, 600), () => "the other nodes should keep serving");
        for (var number = 601; number < 620; number++)
        {
            await WriteAndRecordAsync(other, number);
        }

        victim.Disk.Free();
        await ground.RestoreAsync();
        foreach (var node in ground.Nodes)
        {
            var workers = await node.Process.Client.ListWorkersAsync(new ListWorkersRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            workers.Workers.Select(worker => worker.RaftAddress).Should().Contain(acknowledged, "every node must have all acknowledged writes");
        }

        _ = await MustWriteAsync(victim, 700);

        async Task<bool> WriteAndRecordAsync(GroundNode node, int number)
        {
            var address = await WriteAsync(node, number);
            acknowledged.AddRange(address is null ? [] : [address]);
            return address is not null;
        }
    }

    [SkippableFact]
    public async Task Leader_WhoseDiskStalls_IsReplacedAndLosesNothing()
    {
        var skipReason = await LoopDisk.GetSkipReasonAsync();
        Skip.If(skipReason is not null, skipReason);
        var fault = FaultCatalog.All.Single(fault => fault.Name == "StalledDisk");
        await using var ground = await FaultGround.CreateWithDisksAsync();
        _ = await FaultGround.CanWriteAsync(ground.Nodes[0], 1);
        var leader = await ground.LeaderAsync();
        var acknowledged = new List<string> { await MustWriteAsync(leader, 0) };

        await fault.StartAsync(ground, new Random(1));
        var stallTime = Stopwatch.GetTimestamp();
        var other = ground.Nodes.First(node => node != leader);
        await Eventually.TrueAsync(() => FaultGround.CanWriteAsync(other, 2), () => "the other nodes should elect a leader");
        output.WriteLine($"another node accepted a write {Stopwatch.GetElapsedTime(stallTime).TotalMilliseconds:F0} ms after the leader's disk stalled");
        acknowledged.Add(await MustWriteAsync(other, 1));
        await fault.HealAsync(ground);
        await ground.RestoreAsync();

        leader.Process.IsRunning.Should().BeTrue("a stalled disk must not stop the node");
        foreach (var node in ground.Nodes)
        {
            var workers = await node.Process.Client.ListWorkersAsync(new ListWorkersRequest(), deadline: DateTime.UtcNow.AddSeconds(10));
            workers.Workers.Select(worker => worker.RaftAddress).Should().Contain(acknowledged);
        }
    }

    // Retries, because a busy machine may not answer in time.
    private static async Task<string> MustWriteAsync(GroundNode node, int number) =>
        (await Eventually.ResultAsync(() => WriteAsync(node, number), address => address is not null))!;

    private static async Task<string?> WriteAsync(GroundNode node, int number)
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
