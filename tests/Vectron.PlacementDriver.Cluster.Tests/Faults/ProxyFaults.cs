using Vectron.PlacementDriver.Testing.Faults;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A network fault that is injected by the proxies in front of the nodes.</summary>
internal abstract class ProxyFault : Fault
{
    public override string? GetSkipReason(FaultTestCluster cluster) => cluster.Network is null ? null : "needs proxies, but this cluster uses network namespaces";

    public override Task HealAsync(FaultTestCluster cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Proxy!.Heal();
        }

        return Task.CompletedTask;
    }
}

/// <summary>Adds a short delay to the links between all nodes.</summary>
internal sealed class SlowLinks : ProxyFault
{
    public override string Description => "each message between nodes takes 50 ms longer";

    public override Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Proxy!.Delay = TimeSpan.FromMilliseconds(50);
        }

        return Task.CompletedTask;
    }
}

/// <summary>Adds a long delay to the link to one follower.</summary>
internal sealed class SlowLink : ProxyFault
{
    public override string Description => "each message to a follower, and its response, takes 400 ms longer";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) =>
        (await cluster.GetRandomFollowerAsync(random)).Proxy!.Delay = TimeSpan.FromMilliseconds(400);
}

internal sealed class NarrowLinks : ProxyFault
{
    public override string Description => "the links between nodes are limited to 20 KB/s";

    public override Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Proxy!.BytesPerSecond = 20_000;
        }

        return Task.CompletedTask;
    }
}

internal sealed class BrokenConnections : ProxyFault
{
    private bool isHealed;
    private Task breakLoop = Task.CompletedTask;

    public override string Description => "every connection between nodes breaks several times a second";

    public override Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        Volatile.Write(ref isHealed, false);
        breakLoop = BreakRepeatedlyAsync(cluster, random);
        return Task.CompletedTask;
    }

    public override async Task HealAsync(FaultTestCluster cluster)
    {
        Volatile.Write(ref isHealed, true);
        await breakLoop;
    }

    private async Task BreakRepeatedlyAsync(FaultTestCluster cluster, Random random)
    {
        while (!Volatile.Read(ref isHealed))
        {
            foreach (var node in cluster.Nodes)
            {
                node.Proxy!.BreakConnections();
            }

            await Task.Delay(random.Next(50, 500), CancellationToken.None);
        }
    }
}

internal sealed class RefusedConnections : ProxyFault
{
    public override string Description => "connections to the leader are refused";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var proxy = (await cluster.GetLeaderAsync()).Proxy!;
        proxy.ShouldRefuseConnections = true;
        proxy.BreakConnections();
    }
}

internal sealed class DeafLeader : ProxyFault
{
    public override string Description => "requests to the leader are dropped, but its own requests arrive";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) =>
        (await cluster.GetLeaderAsync()).Proxy!.ShouldDropRequests = true;
}

internal sealed class DeafFollower : ProxyFault
{
    public override string Description => "requests to a follower are dropped";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random) =>
        (await cluster.GetRandomFollowerAsync(random)).Proxy!.ShouldDropRequests = true;
}

internal sealed class LostAnswers : ProxyFault
{
    public override string Description => "requests reach the followers, but their responses are dropped";

    public override async Task InjectAsync(FaultTestCluster cluster, Random random)
    {
        var leader = await cluster.GetLeaderAsync();
        foreach (var node in cluster.Nodes.Where(node => node != leader))
        {
            node.Proxy!.ShouldDropResponses = true;
        }
    }
}
