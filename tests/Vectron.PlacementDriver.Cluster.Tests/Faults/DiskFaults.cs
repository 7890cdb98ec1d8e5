namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A fault on the leader's disk. It needs a separate file system for each node.</summary>
internal abstract class DiskFault : Fault
{
    /// <summary>The exit code of a node whose log has failed.</summary>
    public const int Broken = 70;

    private const int DirectoryRefusedExitCode = 3;

    private GroundNode? victim;

    public override string? WhyNot(FaultGround ground) => ground.Nodes[0].Disk is null ? "needs a mounted file system per node" : null;

    public sealed override async Task StartAsync(FaultGround ground, Random random)
    {
        victim = await ground.LeaderAsync();
        await HarmAsync(victim.Disk!);
    }

    public sealed override Task HealAsync(FaultGround ground) => HealAsync(victim!, ground);

    protected abstract Task HarmAsync(LoopDisk disk);

    protected abstract Task HealAsync(GroundNode victim, FaultGround ground);

    /// <summary>
    /// Stops the node, repairs its file system and restarts it. If the node then refuses its data directory, this
    /// method replaces the node, as an operator would.
    /// </summary>
    protected static async Task RepairAndRestartAsync(GroundNode victim, FaultGround ground)
    {
        if (victim.Process.IsRunning)
        {
            await victim.Process.KillAsync();
        }

        await victim.Disk!.RepairAsync();
        victim.Process.Start();
        await Eventually.TrueAsync(
            async () => !victim.Process.IsRunning || (await victim.Process.StateAsync()).GetProperty("waitingFor").GetString() == "",
            () => "the node should serve or exit");
        if (!victim.Process.IsRunning)
        {
            (await victim.Process.WaitForExitAsync()).Should().Be(DirectoryRefusedExitCode, victim.Process.Output);
            await ground.ReplaceAsync(victim);
        }
    }
}

internal sealed class FullDisk : DiskFault
{
    public override string Sentence => "the leader's disk fills up";

    protected override Task HarmAsync(LoopDisk disk)
    {
        disk.Fill();
        return Task.CompletedTask;
    }

    protected override async Task HealAsync(GroundNode victim, FaultGround ground)
    {
        (await victim.Process.WaitForExitAsync()).Should().Be(Broken, "a node that cannot write must exit; it printed\n" + victim.Process.Output);
        victim.Disk!.Free();
    }
}

internal sealed class StalledDisk : DiskFault
{
    public override string Sentence => "the leader's disk blocks all writes";

    protected override Task HarmAsync(LoopDisk disk) => disk.FreezeAsync();

    protected override Task HealAsync(GroundNode victim, FaultGround ground) => victim.Disk!.ThawAsync();
}

internal sealed class PowerLoss : Fault
{
    public override string Sentence => "all nodes lose power at once, and unflushed data is lost";

    public override string? WhyNot(FaultGround ground) => ground.Nodes[0].Disk is null ? "needs a mounted file system per node" : null;

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        foreach (var node in ground.Nodes)
        {
            node.Process.Signal(Signals.Stop);
        }

        await Task.WhenAll(ground.Nodes.Select(node => node.Disk!.CopyAsync()));
        await Task.WhenAll(ground.Nodes.Select(node => node.Process.KillAsync()));
        foreach (var node in ground.Nodes)
        {
            await node.Disk!.RevertAsync();
        }
    }
}

internal sealed class FailingDisk : DiskFault
{
    public override string Sentence => "the leader's disk fails to write (EIO)";

    protected override Task HarmAsync(LoopDisk disk)
    {
        disk.FillBackingStore();
        return Task.CompletedTask;
    }

    protected override Task HealAsync(GroundNode victim, FaultGround ground) => RepairAndRestartAsync(victim, ground);
}

internal sealed class ReadOnlyDisk : DiskFault
{
    public override string Sentence => "the leader's file system turns read-only";

    protected override Task HarmAsync(LoopDisk disk) => disk.TurnReadOnlyAsync();

    protected override Task HealAsync(GroundNode victim, FaultGround ground) => RepairAndRestartAsync(victim, ground);
}
