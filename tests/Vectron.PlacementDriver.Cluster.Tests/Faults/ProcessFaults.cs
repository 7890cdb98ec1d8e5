using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

internal sealed class KillLeader : Fault
{
    public override string Description => "the leader is killed";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) => await (await cluster.GetLeaderAsync()).Process.KillAsync();
}

internal sealed class KillFollower : Fault
{
    public override string Description => "a follower is killed";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) =>
        await (await cluster.GetRandomFollowerAsync(random)).Process.KillAsync();
}

internal sealed class KillMajority : Fault
{
    public override string Description => "a majority is killed, including the leader";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) =>
        await Task.WhenAll((await cluster.GetLeaderAndFollowersAsync(cluster.MajoritySize, random)).Select(node => node.Process.KillAsync()));
}

internal sealed class KillMinority : Fault
{
    public override string Description => "the leader and one follower are killed";

    public override string? GetSkipReason(FaultTestCluster cluster) => cluster.TwoNodeFaultSkipReason;

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) =>
        await Task.WhenAll((await cluster.GetLeaderAndFollowersAsync(2, random)).Select(node => node.Process.KillAsync()));
}

internal sealed class KillAll : Fault
{
    public override string Description => "all nodes are killed at once";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Process.SendSignal(Signals.Kill);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.Process.WaitForExitAsync()));
    }
}

internal sealed class KillWhileStarting : Fault
{
    public override string Description => "a node is killed repeatedly while it starts";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var victim = cluster.Nodes[random.Next(cluster.Nodes.Length)].Process;
        await victim.KillAsync();
        for (var i = 0; i < 3; i++)
        {
            victim.Start();
            using var pause = new PeriodicTimer(TimeSpan.FromMilliseconds(random.Next(200, 1500)));
            await pause.WaitForNextTickAsync();
            await victim.KillAsync();
        }
    }
}

internal sealed class RestartLeader : Fault
{
    public override string Description => "the leader stops gracefully, transfers leadership and restarts";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var leader = (await cluster.GetLeaderAsync()).Process;
        leader.SendSignal(Signals.Terminate);
        (await leader.WaitForExitAsync()).Should().Be(0, leader.Output);
    }
}

/// <summary>Restarts the nodes one at a time. Each node stops gracefully.</summary>
internal sealed class RollingRestart : Fault
{
    public override string Description => "each node in turn is asked to stop and started again";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Process.SendSignal(Signals.Terminate);
            _ = await node.Process.WaitForExitAsync();
            node.Process.Start();
            await node.Process.WaitUntilReadyAsync();
        }
    }
}

internal sealed class WipeFollower : Fault
{
    public override string Description => "a follower loses its data directory and is readmitted";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var follower = await cluster.GetRandomFollowerAsync(random);
        await follower.Process.KillAsync();
        await cluster.WipeAndReadmitAsync(follower);
    }
}

/// <summary>Pauses processes with SIGSTOP. Their connections stay open, but they do not answer.</summary>
internal abstract class PauseFault : Fault
{
    private readonly List<DriverProcess> pausedProcesses = [];

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        pausedProcesses.AddRange((await ChooseNodesAsync(cluster, random)).Select(node => node.Process));
        pausedProcesses.ForEach(process => process.SendSignal(Signals.Stop));
    }

    public override Task HealAsync(FaultTestCluster cluster)
    {
        pausedProcesses.ForEach(process => process.SendSignal(Signals.Continue));
        pausedProcesses.Clear();
        return Task.CompletedTask;
    }

    protected abstract Task<IEnumerable<FaultTestNode>> ChooseNodesAsync(FaultTestCluster cluster, Random random);
}

internal sealed class PauseLeader : PauseFault
{
    public override string Description => "the leader is paused, and still considers itself the leader when it resumes";

    protected override async Task<IEnumerable<FaultTestNode>> ChooseNodesAsync(FaultTestCluster cluster, Random random) => [await cluster.GetLeaderAsync()];
}

internal sealed class PauseFollower : PauseFault
{
    public override string Description => "a follower is paused";

    protected override async Task<IEnumerable<FaultTestNode>> ChooseNodesAsync(FaultTestCluster cluster, Random random) =>
        [await cluster.GetRandomFollowerAsync(random)];
}

internal sealed class PauseMajority : PauseFault
{
    public override string Description => "a majority is paused, including the leader";

    protected override async Task<IEnumerable<FaultTestNode>> ChooseNodesAsync(FaultTestCluster cluster, Random random) =>
        await cluster.GetLeaderAndFollowersAsync(cluster.MajoritySize, random);
}

internal sealed class PauseAll : PauseFault
{
    public override string Description => "all nodes are paused, as on a suspended machine";

    protected override Task<IEnumerable<FaultTestNode>> ChooseNodesAsync(FaultTestCluster cluster, Random random) =>
        Task.FromResult<IEnumerable<FaultTestNode>>(cluster.Nodes);
}

/// <summary>Pauses the leader repeatedly. The longest pauses last about one election timeout.</summary>
internal sealed class Stutter : Fault
{
    private bool isHealed;
    private Task pauseLoop = Task.CompletedTask;

    public override string Description => "the leader is paused repeatedly for about an election timeout";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        Volatile.Write(ref isHealed, false);
        pauseLoop = PauseRepeatedlyAsync((await cluster.GetLeaderAsync()).Process, random);
    }

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        Volatile.Write(ref isHealed, true);
        await pauseLoop;
    }

    private async Task PauseRepeatedlyAsync(DriverProcess victim, Random random)
    {
        while (!Volatile.Read(ref isHealed))
        {
            victim.SendSignal(Signals.Stop);
            await Task.Delay(random.Next(50, 900), CancellationToken.None);
            victim.SendSignal(Signals.Continue);
            await Task.Delay(random.Next(20, 300), CancellationToken.None);
        }
    }
}

internal sealed class LittleMemory : Fault
{
    private DriverProcess? victim;

    public override string Description => "a node is restarted with a heap limit so low that it constantly collects garbage";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        victim = cluster.Nodes[random.Next(cluster.Nodes.Length)].Process;
        await victim.KillAsync();

        // 32 MiB, in hexadecimal. A Native AOT build ignores a value that starts with "0x".
        victim.Environment["DOTNET_GCHeapHardLimit"] = "2000000";
        victim.Environment["DOTNET_GCConserveMemory"] = "9";
        victim.Start();
    }

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        victim!.Environment.Clear();
        if (victim.IsRunning)
        {
            await victim.KillAsync();
        }
    }
}

/// <summary>Makes a running node's wall clock jump. As on a real machine, monotonic time is not affected.</summary>
internal abstract class ClockJumpFault(string offsetSeconds) : Fault
{
    private static readonly string FakeTimeLibraryPath = RuntimeInformation.OSArchitecture == Architecture.Arm64
        ? "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1"
        : "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1";

    private DriverProcess? victim;
    private string? offsetFile;

    public override string? GetSkipReason(FaultTestCluster cluster) => File.Exists(FakeTimeLibraryPath) ? null : "needs libfaketime";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        victim = (await cluster.GetLeaderAsync()).Process;
        offsetFile = Path.GetTempFileName();
        await File.WriteAllTextAsync(offsetFile, "+0");
        await victim.KillAsync();
        victim.Environment["LD_PRELOAD"] = FakeTimeLibraryPath;
        victim.Environment["FAKETIME_TIMESTAMP_FILE"] = offsetFile;
        victim.Environment["FAKETIME_CACHE_DURATION"] = "1";
        victim.Environment["DONT_FAKE_MONOTONIC"] = "1";
        victim.Start();
        await victim.WaitUntilReadyAsync();
        await File.WriteAllTextAsync(offsetFile, offsetSeconds);
    }

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        await File.WriteAllTextAsync(offsetFile!, "+0");
        victim!.Environment.Clear();
        await victim.KillAsync();
        File.Delete(offsetFile!);
    }
}

internal sealed class ClockAhead() : ClockJumpFault("+3600")
{
    public override string Description => "a node's wall clock jumps forward by an hour and is then corrected";
}

internal sealed class ClockBehind() : ClockJumpFault("-3600")
{
    public override string Description => "a node's wall clock jumps back by an hour and is then corrected";
}
