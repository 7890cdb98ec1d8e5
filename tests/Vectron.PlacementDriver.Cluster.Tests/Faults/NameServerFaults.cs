using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// A fault of the name server. Open connections need no names, so each fault also makes the nodes connect anew. They
/// must cope with that while the fault lasts.
/// </summary>
internal abstract class NameServerFault : Fault
{
    public override string? GetSkipReason(FaultTestCluster cluster) =>
        cluster.NameServer is null ? "needs nodes that know each other by name" : null;

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        cluster.NameServer!.Heal();
        await cluster.Network!.HealAsync();
    }

    protected static Task WaitUntilEveryNodeWritesAsync(FaultTestCluster cluster) =>
        Task.WhenAll(cluster.Nodes.Select(node => Eventually.TrueAsync(
            () => FaultTestCluster.TryWriteAsync(node, workerPort: 5900 + node.Id),
            () => $"node {node.Id} should accept a write during the fault; it printed:\n{node.Process.Output}")));
}

internal sealed class SlowNameServer : NameServerFault
{
    public override string Description => "lookups outlast the connect timeout, and a majority of the nodes restarts";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        cluster.NameServer!.Delay(TimeSpan.FromSeconds(4));
        var victims = await cluster.GetLeaderAndFollowersAsync(cluster.MajoritySize, random);
        await Task.WhenAll(victims.Select(node => node.Process.KillAsync()));
        await cluster.RestartStoppedNodesAsync();
        await WaitUntilEveryNodeWritesAsync(cluster);
    }
}

internal sealed class SilentNameServer : NameServerFault
{
    public override string Description => "no lookup gets an answer, and every connection between the nodes breaks";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        // A node can remember only the addresses that it has dialled. Each calls all others to report their status.
        foreach (var node in cluster.Nodes)
        {
            await Eventually.TrueAsync(
                async () => (await node.Process.ClusterClient.GetClusterStatusAsync(new())).Nodes
                    .All(member => member.Problem.Length == 0),
                () => $"node {node.Id} should reach all others");
        }

        cluster.NameServer!.Silence();
        await cluster.Network!.BreakPeerConnectionsAsync();
        await WaitUntilEveryNodeWritesAsync(cluster);
    }
}

internal sealed class LimitedNameServer : NameServerFault
{
    private int droppedBefore;

    public override string Description => "the name server limits its rate, and a follower is down";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var follower = await cluster.GetRandomFollowerAsync(random);
        droppedBefore = cluster.NameServer!.DroppedCount;
        cluster.NameServer.Limit(queriesPerSecond: 20);
        await follower.Process.KillAsync();
    }

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        await base.HealAsync(cluster);
        cluster.NameServer!.DroppedCount.Should().Be(droppedBefore, "a stopped node must not use up the limit");
    }
}
