using Vectron.PlacementDriver.Testing.Faults;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A network fault. It needs a network namespace for each node.</summary>
internal abstract class NetworkFault : Fault
{
    public override string? GetSkipReason(FaultTestCluster cluster) => cluster.Network is null ? "needs network namespaces" : null;

    public sealed override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var leader = (await cluster.GetLeaderAsync()).Id;
        int[] followers = [.. cluster.Nodes.Select(node => node.Id).Where(number => number != leader)];
        random.Shuffle(followers);
        await InjectAsync(cluster.Network!, leader, followers, random);
    }

    public override Task HealAsync(FaultTestCluster cluster) => cluster.Network!.HealAsync();

    protected abstract Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random);
}

internal sealed class IsolatedLeader : NetworkFault
{
    public override string Description => "the leader is partitioned from all followers";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.PartitionAsync([leader], followers);
}

internal sealed class IsolatedMinority : NetworkFault
{
    public override string Description => "the leader and one follower are partitioned from the rest";

    public override string? GetSkipReason(FaultTestCluster cluster) => base.GetSkipReason(cluster) ?? cluster.TwoNodeFaultSkipReason;

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.PartitionAsync([leader, followers[0]], followers[1..]);
}

internal sealed class IsolatedFollower : NetworkFault
{
    public override string Description => "a follower is partitioned from the rest";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.PartitionAsync(followers[..1], [leader, .. followers[1..]]);
}

internal sealed class AllIsolated : NetworkFault
{
    public override string Description => "every node is partitioned from all others";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropPacketsAsync([leader, .. followers], [leader, .. followers]);
}

internal sealed class LeaderHearsNobody : NetworkFault
{
    public override string Description => "the leader can send but not receive";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropPacketsAsync([leader], followers);
}

internal sealed class NobodyHearsTheLeader : NetworkFault
{
    public override string Description => "the leader can receive but not send";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropPacketsAsync(followers, [leader]);
}

internal sealed class Bridge : NetworkFault
{
    public override string Description => "the cluster is split in two, and one follower can reach both halves";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.PartitionAsync([leader, .. followers[1..(followers.Length / 2)]], followers[(followers.Length / 2)..]);
}

internal sealed class FollowersApart : NetworkFault
{
    public override string Description => "the followers can reach only the leader";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropPacketsAsync(followers, followers);
}

internal sealed class Ring : NetworkFault
{
    public override string Description => "each node receives only from its predecessor in a ring";

    protected override async Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random)
    {
        int[] ring = [leader, .. followers];
        foreach (var (node, predecessor) in ring.Zip([ring[^1], .. ring]))
        {
            await network.DropPacketsAsync([node], [.. ring.Except([predecessor])]);
        }
    }
}

internal sealed class PacketLoss : NetworkFault
{
    public override string Description => "every fifth packet between nodes is lost";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.DropPacketsAsync([leader, .. followers], [leader, .. followers], percent: 20);
}

/// <summary>Limits the leader's outgoing bandwidth.</summary>
internal sealed class NarrowLeader : NetworkFault
{
    public override string? GetSkipReason(FaultTestCluster cluster) => base.GetSkipReason(cluster) ?? Shell.GetSkipReason("tc");

    public override string Description => "the leader's outgoing bandwidth is limited to 200 kbit/s";

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random) =>
        network.LimitBandwidthAsync(leader, "200kbit");
}

internal sealed class FlappingPartition : NetworkFault
{
    private bool isHealed;
    private Task flappingTask = Task.CompletedTask;

    public override string Description => "the leader is partitioned and reconnected several times a second";

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        Volatile.Write(ref isHealed, true);
        await flappingTask;
        await base.HealAsync(cluster);
    }

    protected override Task InjectAsync(TestNetwork network, int leader, int[] followers, Random random)
    {
        Volatile.Write(ref isHealed, false);
        flappingTask = FlapAsync(network, leader, followers, random);
        return Task.CompletedTask;
    }

    private async Task FlapAsync(TestNetwork network, int leader, int[] followers, Random random)
    {
        while (!Volatile.Read(ref isHealed))
        {
            await network.PartitionAsync([leader], followers);
            await Task.Delay(random.Next(50, 400), CancellationToken.None);
            await network.HealAsync();
            await Task.Delay(random.Next(50, 400), CancellationToken.None);
        }
    }
}
