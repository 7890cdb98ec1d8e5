namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A network fault. It needs a network namespace for each node.</summary>
internal abstract class NetworkFault : Fault
{
    public override string? WhyNot(FaultGround ground) => ground.Network is null ? "needs network namespaces" : null;

    public sealed override async Task StartAsync(FaultGround ground, Random random)
    {
        var leader = (await ground.LeaderAsync()).Number;
        int[] followers = [.. ground.Nodes.Select(node => node.Number).Where(number => number != leader)];
        random.Shuffle(followers);
        await StartAsync(ground.Network!, leader, followers, random);
    }

    public override Task HealAsync(FaultGround ground) => ground.Network!.HealAsync();

    protected abstract Task StartAsync(TestNetwork network, int leader, int[] followers, Random random);
}

internal sealed class IsolatedLeader : NetworkFault
{
    public override string Sentence => "the leader is partitioned from all followers";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.CutAsync([leader], followers);
}

internal sealed class IsolatedMinority : NetworkFault
{
    public override string Sentence => "the leader and one follower are partitioned from the rest";

    public override string? WhyNot(FaultGround ground) => base.WhyNot(ground) ?? ground.TwoNodeFaultSkipReason;

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.CutAsync([leader, followers[0]], followers[1..]);
}

internal sealed class IsolatedFollower : NetworkFault
{
    public override string Sentence => "a follower is partitioned from the rest";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.CutAsync(followers[..1], [leader, .. followers[1..]]);
}

internal sealed class AllIsolated : NetworkFault
{
    public override string Sentence => "every node is partitioned from all others";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropAsync([leader, .. followers], [leader, .. followers]);
}

internal sealed class LeaderHearsNobody : NetworkFault
{
    public override string Sentence => "the leader can send but not receive";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropAsync([leader], followers);
}

internal sealed class NobodyHearsTheLeader : NetworkFault
{
    public override string Sentence => "the leader can receive but not send";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropAsync(followers, [leader]);
}

internal sealed class Bridge : NetworkFault
{
    public override string Sentence => "the cluster is split in two, and one follower can reach both halves";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.CutAsync([leader, .. followers[1..(followers.Length / 2)]], followers[(followers.Length / 2)..]);
}

internal sealed class FollowersApart : NetworkFault
{
    public override string Sentence => "the followers can reach only the leader";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropAsync(followers, followers);
}

internal sealed class Ring : NetworkFault
{
    public override string Sentence => "each node receives only from its predecessor in a ring";

    protected override async Task StartAsync(TestNetwork network, int leader, int[] followers, Random random)
    {
        int[] ring = [leader, .. followers];
        foreach (var (node, predecessor) in ring.Zip([ring[^1], .. ring]))
        {
            await network.DropAsync([node], [.. ring.Except([predecessor])]);
        }
    }
}

internal sealed class PacketLoss : NetworkFault
{
    public override string Sentence => "every fifth packet between nodes is lost";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropAsync([leader, .. followers], [leader, .. followers], percent: 20);
}

internal sealed class NarrowLeader : NetworkFault
{
    public override string? WhyNot(FaultGround ground) => base.WhyNot(ground) ?? Shell.WhyNot("tc");

    public override string Sentence => "the leader can send 200 kbit a second";

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.LimitAsync(leader, "200kbit");
}

internal sealed class FlappingPartition : NetworkFault
{
    private bool healed;
    private Task flapping = Task.CompletedTask;

    public override string Sentence => "the leader is partitioned and reconnected several times a second";

    public override async Task HealAsync(FaultGround ground)
    {
        Volatile.Write(ref healed, true);
        await flapping;
        await base.HealAsync(ground);
    }

    protected override Task StartAsync(TestNetwork network, int leader, int[] followers, Random random)
    {
        Volatile.Write(ref healed, false);
        flapping = FlapAsync(network, leader, followers, random);
        return Task.CompletedTask;
    }

    private async Task FlapAsync(TestNetwork network, int leader, int[] followers, Random random)
    {
        while (!Volatile.Read(ref healed))
        {
            await network.CutAsync([leader], followers);
            await Task.Delay(random.Next(50, 400), CancellationToken.None);
            await network.HealAsync();
            await Task.Delay(random.Next(50, 400), CancellationToken.None);
        }
    }
}
