namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>Injects seeded random faults into the cluster. Faults may overlap.</summary>
internal sealed class FaultInjector(EventLoop loop, SimulatedCluster cluster)
{
    /// <summary>Injects faults for the given duration, then heals the cluster.</summary>
    public async Task RunAsync(TimeSpan duration)
    {
        var endTicks = loop.NowTicks + duration.Ticks;
        var meanPauseMs = loop.NextDuration(200, 2_000).TotalMilliseconds;
        while (loop.NowTicks < endTicks)
        {
            await loop.DelayAsync(loop.NextDuration(0, 2 * meanPauseMs));
            InjectFault(loop.NextBool(0.6) ? cluster.PickLeaderOrRandomNodeId() : cluster.PickRandomNodeId(), loop.NextBool(0.1) ? loop.NextDuration(5_000, 9_000) : loop.NextDuration(50, 3_000));
        }

        cluster.Heal();
    }

    private async Task RestartAsync(ulong nodeId, TimeSpan faultDuration)
    {
        await cluster.StopAsync(nodeId, loop.NextDuration(0, 400));
        await loop.DelayAsync(faultDuration);
        cluster.Start(nodeId);
    }

    private void InjectFault(ulong nodeId, TimeSpan faultDuration)
    {
        var faultEndTicks = loop.NowTicks + faultDuration.Ticks;
        switch (loop.Random.Next(9))
        {
            case 0 or 1:
                cluster.Kill(nodeId);
                _ = loop.Schedule(faultDuration, null, "restart", (long)nodeId, () => cluster.Start(nodeId));
                break;
            case 2:
                foreach (var runningNode in cluster.Nodes.ToList())
                {
                    cluster.Kill(runningNode.Process.NodeId);
                    _ = loop.Schedule(loop.NextDuration(0, 500), null, "restart", (long)runningNode.Process.NodeId, () => cluster.Start(runningNode.Process.NodeId));
                }

                break;
            case 3 when cluster.FindNode(nodeId) is { } paused:
                paused.Process.PausedUntilTicks = faultEndTicks;
                break;
            case 4:
                cluster.GetDisk(nodeId).StalledUntilTicks = faultEndTicks;
                break;
            case 5 when cluster.FindNode(nodeId) is { } skewed:
                // Keep the clock skew below the retention time of idempotency keys.
                skewed.Time.WallClockSkew = loop.NextDuration(-120_000, 120_000);
                break;
            case 6:
                cluster.Network.SetCut(nodeId, cluster.PickRandomNodeId(), isCut: true);
                _ = loop.Schedule(faultDuration, null, "heal network", (long)nodeId, cluster.Network.Heal);
                break;
            case 7:
                loop.RunInBackground(RestartAsync(nodeId, faultDuration));
                break;
            default:
                cluster.Partition(nodeId, incoming: loop.NextBool(0.7), outgoing: loop.NextBool(0.7));
                _ = loop.Schedule(faultDuration, null, "heal network", (long)nodeId, cluster.Network.Heal);
                break;
        }
    }
}
