using Vectron.PlacementDriver.Benchmarks.Scenarios;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Measures the cost of workers that hold many busy replicas, in a steady state and through faults.</summary>
internal sealed class FleetScenario()
    : Scenario("fleet", "1,000 workers with 96 busy replicas each, which restart, lose a zone and lose their node")
{
    private const int MaxWorkers = 1_000;
    private const int CollectionsPerWorker = 2;

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var workerCount = Math.Min(run.MaxWorkers, MaxWorkers);
        var collectionCount = run.CollectionCount ?? workerCount * CollectionsPerWorker;
        run.AddNote($"nodes: {run.NodeCount}, workers: {workerCount}, collections: {collectionCount}");

        await using var cluster = await ProcessCluster.StartAsync(run.NodeCount);
        await using var fleet = new Fleet(cluster.Nodes[0].Addresses.Grpc, workerCount);
        await using var gateway = new FleetGateway(cluster.Nodes[0].Addresses.Grpc, collectionCount);
        var phases = new FleetPhases(run, cluster, fleet, gateway);
        await phases.CreateAsync(collectionCount);
        await phases.MeasureAsync();
    }
}
