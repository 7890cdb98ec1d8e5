namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Simulates one seed: it starts an empty cluster, injects faults under load, and checks the result after recovery.
/// </summary>
internal static class SimulationRun
{
    private const int MaxClients = 6;
    private const int MaxCatchUpSeconds = 10;

    /// <summary>Runs the simulation.</summary>
    /// <param name="seed">Determines every random choice.</param>
    /// <param name="nodes">The size of the cluster.</param>
    /// <param name="narrator">Receives a line of text for every event; may be null.</param>
    public static SimulationResult Play(int seed, int nodes, Action<string>? narrator = null)
    {
        var loop = new EventLoop(seed) { Narrator = narrator };
        var audit = new SimulationAudit(loop);
        loop.Schedule(TimeSpan.Zero, null, "begin", seed, () => loop.Watch(SimulateAsync(loop, audit, nodes)));
        loop.Run();
        return new SimulationResult(seed, loop, audit);
    }

    private static async Task SimulateAsync(EventLoop loop, SimulationAudit audit, int nodes)
    {
        var cluster = new SimulatedCluster(loop, audit, nodes);
        var clients = Enumerable.Range(1, loop.Random.Next(2, MaxClients)).Select(number => new SimulatedClient(loop, cluster, audit, number)).ToList();
        await loop.Delay(loop.Between(0, 2_000));
        var running = clients.Select(client => client.RunAsync()).ToList();
        await new SimulatedHarm(loop, cluster).RunAsync(loop.Between(2_000, 10_000));
        clients.ForEach(client => client.IsDone = true);
        await Task.WhenAll(running);

        // Wait for earlier stalls and calls to end. After that, the cluster must serve again.
        await loop.Delay(TimeSpan.FromSeconds(5));
        audit.Require(await clients[0].WriteWithRetriesAsync(), "writes still fail 5 s after the faults ended");
        for (var waited = 0; waited < MaxCatchUpSeconds && !audit.AreInSync(cluster.Nodes); waited++)
        {
            await loop.Delay(TimeSpan.FromSeconds(1));
        }

        audit.Conclude(cluster.Nodes);
        loop.Stop();
    }
}
