namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

internal sealed class KillLeader : Fault
{
    public override string Sentence => "the leader is killed";

    public override async Task StartAsync(FaultGround ground, Random random) => await (await ground.LeaderAsync()).Process.KillAsync();
}

internal sealed class KillFollower : Fault
{
    public override string Sentence => "a follower is killed";

    public override async Task StartAsync(FaultGround ground, Random random) =>
        await (await ground.FollowerAsync(random)).Process.KillAsync();
}

internal sealed class KillMajority : Fault
{
    public override string Sentence => "a majority is killed, including the leader";

    public override async Task StartAsync(FaultGround ground, Random random) =>
        await Task.WhenAll((await ground.LeaderAndFollowersAsync(ground.Majority, random)).Select(node => node.Process.KillAsync()));
}

internal sealed class KillMinority : Fault
{
    public override string Sentence => "the leader and one follower are killed";

    public override string? WhyNot(FaultGround ground) => ground.TwoNodeFaultSkipReason;

    public override async Task StartAsync(FaultGround ground, Random random) =>
        await Task.WhenAll((await ground.LeaderAndFollowersAsync(2, random)).Select(node => node.Process.KillAsync()));
}

internal sealed class KillAll : Fault
{
    public override string Sentence => "all nodes are killed at once";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        foreach (var node in ground.Nodes)
        {
            node.Process.Signal(Signals.Kill);
        }

        await Task.WhenAll(ground.Nodes.Select(node => node.Process.WaitForExitAsync()));
    }
}

internal sealed class KillWhileStarting : Fault
{
    public override string Sentence => "a node is killed again and again while it starts";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        var victim = ground.Nodes[random.Next(ground.Nodes.Length)].Process;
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
    public override string Sentence => "the leader stops gracefully, transfers leadership and restarts";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        var leader = (await ground.LeaderAsync()).Process;
        leader.Signal(Signals.Terminate);
        (await leader.WaitForExitAsync()).Should().Be(0, leader.Output);
    }
}

internal sealed class RollingRestart : Fault
{
    public override string Sentence => "each node in turn is asked to stop and started again";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        foreach (var node in ground.Nodes)
        {
            node.Process.Signal(Signals.Terminate);
            _ = await node.Process.WaitForExitAsync();
            node.Process.Start();
            await node.Process.WaitUntilReadyAsync();
        }
    }
}

internal sealed class WipeFollower : Fault
{
    public override string Sentence => "a follower loses its data directory and is readmitted";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        var wiped = await ground.FollowerAsync(random);
        await wiped.Process.KillAsync();
        await ground.ReplaceAsync(wiped);
    }
}

/// <summary>Pauses processes with SIGSTOP. Their connections stay open, but they do not answer.</summary>
internal abstract class Pause : Fault
{
    private readonly List<DriverProcess> paused = [];

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        paused.AddRange((await ChooseAsync(ground, random)).Select(node => node.Process));
        paused.ForEach(process => process.Signal(Signals.Stop));
    }

    public override Task HealAsync(FaultGround ground)
    {
        paused.ForEach(process => process.Signal(Signals.Continue));
        paused.Clear();
        return Task.CompletedTask;
    }

    protected abstract Task<IEnumerable<GroundNode>> ChooseAsync(FaultGround ground, Random random);
}

internal sealed class PauseLeader : Pause
{
    public override string Sentence => "the leader is paused and resumes with stale leadership";

    protected override async Task<IEnumerable<GroundNode>> ChooseAsync(FaultGround ground, Random random) => [await ground.LeaderAsync()];
}

internal sealed class PauseFollower : Pause
{
    public override string Sentence => "a follower is paused";

    protected override async Task<IEnumerable<GroundNode>> ChooseAsync(FaultGround ground, Random random) =>
        [await ground.FollowerAsync(random)];
}

internal sealed class PauseMajority : Pause
{
    public override string Sentence => "a majority is paused, including the leader";

    protected override async Task<IEnumerable<GroundNode>> ChooseAsync(FaultGround ground, Random random) =>
        await ground.LeaderAndFollowersAsync(ground.Majority, random);
}

internal sealed class PauseAll : Pause
{
    public override string Sentence => "all nodes are paused, as on a suspended machine";

    protected override Task<IEnumerable<GroundNode>> ChooseAsync(FaultGround ground, Random random) =>
        Task.FromResult<IEnumerable<GroundNode>>(ground.Nodes);
}

/// <summary>Pauses the leader repeatedly, for up to about an election timeout.</summary>
internal sealed class Stutter : Fault
{
    private bool healed;
    private Task stuttering = Task.CompletedTask;

    public override string Sentence => "the leader is paused repeatedly for about an election timeout";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        Volatile.Write(ref healed, false);
        stuttering = RunAsync((await ground.LeaderAsync()).Process, random);
    }

    public override async Task HealAsync(FaultGround ground)
    {
        Volatile.Write(ref healed, true);
        await stuttering;
    }

    private async Task RunAsync(DriverProcess victim, Random random)
    {
        while (!Volatile.Read(ref healed))
        {
            victim.Signal(Signals.Stop);
            await Task.Delay(random.Next(50, 900), CancellationToken.None);
            victim.Signal(Signals.Continue);
            await Task.Delay(random.Next(20, 300), CancellationToken.None);
        }
    }
}

internal sealed class LittleMemory : Fault
{
    private DriverProcess? victim;

    public override string Sentence => "a node is restarted with a heap limit that keeps it collecting garbage";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        victim = ground.Nodes[random.Next(ground.Nodes.Length)].Process;
        await victim.KillAsync();

        // 32 MiB, in hexadecimal. A native program ignores a value that starts with "0x".
        victim.Environment["DOTNET_GCHeapHardLimit"] = "2000000";
        victim.Environment["DOTNET_GCConserveMemory"] = "9";
        victim.Start();
    }

    public override async Task HealAsync(FaultGround ground)
    {
        victim!.Environment.Clear();
        if (victim.IsRunning)
        {
            await victim.KillAsync();
        }
    }
}

/// <summary>Makes a running node's wall clock jump. As on a real machine, monotonic time is not affected.</summary>
internal abstract class ClockJump(string jump) : Fault
{
    private const string Library = "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1";

    private DriverProcess? victim;
    private string? file;

    public override string? WhyNot(FaultGround ground) => File.Exists(Library) ? null : "needs libfaketime";

    public override async Task StartAsync(FaultGround ground, Random random)
    {
        victim = (await ground.LeaderAsync()).Process;
        file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "+0");
        await victim.KillAsync();
        victim.Environment["LD_PRELOAD"] = Library;
        victim.Environment["FAKETIME_TIMESTAMP_FILE"] = file;
        victim.Environment["FAKETIME_CACHE_DURATION"] = "1";
        victim.Environment["DONT_FAKE_MONOTONIC"] = "1";
        victim.Start();
        await victim.WaitUntilReadyAsync();
        await File.WriteAllTextAsync(file, jump);
    }

    public override async Task HealAsync(FaultGround ground)
    {
        await File.WriteAllTextAsync(file!, "+0");
        victim!.Environment.Clear();
        await victim.KillAsync();
        File.Delete(file!);
    }
}

internal sealed class ClockAhead() : ClockJump("+3600")
{
    public override string Sentence => "a node's wall clock jumps an hour ahead, and back";
}

internal sealed class ClockBehind() : ClockJump("-3600")
{
    public override string Sentence => "a node's wall clock jumps an hour back, and ahead again";
}
