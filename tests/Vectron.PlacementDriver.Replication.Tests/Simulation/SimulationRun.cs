namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Runs the simulation for one seed. The run starts an empty cluster, injects faults under load, and checks the result
/// after recovery.
/// </summary>
internal static class SimulationRun
{
    private const int MaxClients = 6;
    private const int MaxCatchUpSeconds = 10;

    /// <summary>Runs the simulation.</summary>
    /// <param name="seed">Determines every random choice.</param>
    /// <param name="nodeCount">The size of the cluster.</param>
    /// <param name="traceWriter">Receives a line of text for every event; may be null.</param>
    public static SimulationResult Run(int seed, int nodeCount, Action<string>? traceWriter = null)
    {
        var loop = new EventLoop(seed) { TraceWriter = traceWriter };
        var audit = new SimulationAudit(loop);
        loop.Schedule(TimeSpan.Zero, null, "begin", seed, () => loop.RunInBackground(SimulateAsync(loop, audit, nodeCount)));
        loop.Run();
        return new SimulationResult(seed, loop, audit);
    }

    private static async Task SimulateAsync(EventLoop loop, SimulationAudit audit, int nodeCount)
    {
        var cluster = new SimulatedCluster(loop, audit, nodeCount);
        var clients = Enumerable.Range(1, loop.Random.Next(2, MaxClients)).Select(clientId => new SimulatedClient(loop, cluster, audit, clientId)).ToList();
        await loop.DelayAsync(loop.NextDuration(0, 2_000));
        var clientTasks = clients.Select(client => client.RunAsync()).ToList();
        await new FaultInjector(loop, cluster).RunAsync(loop.NextDuration(2_000, 10_000));
        clients.ForEach(client => client.ShouldStop = true);
        await Task.WhenAll(clientTasks);

        // Wait for earlier stalls and calls to end. After that, the cluster must serve again.
        await loop.DelayAsync(TimeSpan.FromSeconds(5));
        audit.Require(await clients[0].WriteWithRetriesAsync(), "writes still fail 5 s after the faults ended");
        for (var waitedSeconds = 0; waitedSeconds < MaxCatchUpSeconds && !audit.AreInSync(cluster.Nodes); waitedSeconds++)
        {
            await loop.DelayAsync(TimeSpan.FromSeconds(1));
        }

        audit.VerifyFinalState(cluster.Nodes);
        loop.Stop();
    }
}
