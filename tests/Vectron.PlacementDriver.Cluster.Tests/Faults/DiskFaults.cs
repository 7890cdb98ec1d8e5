using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A fault on the leader's disk. It needs a separate file system for each node.</summary>
internal abstract class DiskFault : Fault
{
    /// <summary>The exit code of a node that can no longer read or write its Raft log.</summary>
    public const int LogFailedExitCode = 70;

    private const int DirectoryRefusedExitCode = 3;

    private FaultTestNode? victim;

    public override string? GetSkipReason(FaultTestCluster cluster) => cluster.Nodes[0].Disk is null ? "needs a mounted file system per node" : null;

    public sealed override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        victim = await cluster.GetLeaderAsync();
        await InjectIntoDiskAsync(victim.Disk!);
    }

    public sealed override Task HealAsync(FaultTestCluster cluster) => HealAsync(victim!, cluster);

    protected abstract Task InjectIntoDiskAsync(LoopDisk disk);

    protected abstract Task HealAsync(FaultTestNode victim, FaultTestCluster cluster);

    /// <summary>
    /// Stops the node, repairs its file system and restarts it. If the node then refuses its data directory, this
    /// method replaces the node, as an operator would.
    /// </summary>
    protected static async Task RepairAndRestartAsync(FaultTestNode victim, FaultTestCluster cluster)
    {
        if (victim.Process.IsRunning)
        {
            await victim.Process.KillAsync();
        }

        await victim.Disk!.RepairAsync();
        victim.Process.Start();
        await Eventually.TrueAsync(
            async () => !victim.Process.IsRunning || (await victim.Process.GetStateAsync()).GetProperty("waitingFor").GetString() == "",
            () => "the node should serve or exit");
        if (!victim.Process.IsRunning)
        {
            (await victim.Process.WaitForExitAsync()).Should().Be(DirectoryRefusedExitCode, victim.Process.Output);
            await cluster.WipeAndReadmitAsync(victim);
        }
    }
}

internal sealed class FullDisk : DiskFault
{
    public override string Description => "the leader's disk fills up";

    protected override Task InjectIntoDiskAsync(LoopDisk disk)
    {
        disk.Fill();
        return Task.CompletedTask;
    }

    protected override async Task HealAsync(FaultTestNode victim, FaultTestCluster cluster)
    {
        (await victim.Process.WaitForExitAsync()).Should().Be(LogFailedExitCode, "a node that cannot write must exit; it printed\n" + victim.Process.Output);
        victim.Disk!.DeleteFiller();
    }
}

internal sealed class StalledDisk : DiskFault
{
    public override string Description => "the leader's disk blocks all writes";

    protected override Task InjectIntoDiskAsync(LoopDisk disk) => disk.FreezeAsync();

    protected override Task HealAsync(FaultTestNode victim, FaultTestCluster cluster) => victim.Disk!.ThawAsync();
}

internal sealed class PowerLoss : Fault
{
    public override string Description => "all nodes lose power at once, and unflushed data is lost";

    public override string? GetSkipReason(FaultTestCluster cluster) => cluster.Nodes[0].Disk is null ? "needs a mounted file system per node" : null;

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Process.SendSignal(Signals.Stop);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.Disk!.SaveImageCopyAsync()));
        await Task.WhenAll(cluster.Nodes.Select(node => node.Process.KillAsync()));
        foreach (var node in cluster.Nodes)
        {
            await node.Disk!.RevertToImageCopyAsync();
        }
    }
}

internal sealed class FailingDisk : DiskFault
{
    public override string Description => "the leader's disk fails to write (EIO)";

    protected override Task InjectIntoDiskAsync(LoopDisk disk)
    {
        disk.FillBackingStore();
        return Task.CompletedTask;
    }

    protected override Task HealAsync(FaultTestNode victim, FaultTestCluster cluster) => RepairAndRestartAsync(victim, cluster);
}

internal sealed class ReadOnlyDisk : DiskFault
{
    public override string Description => "the leader's file system turns read-only";

    protected override Task InjectIntoDiskAsync(LoopDisk disk) => disk.MakeReadOnlyAsync();

    protected override Task HealAsync(FaultTestNode victim, FaultTestCluster cluster) => RepairAndRestartAsync(victim, cluster);
}
