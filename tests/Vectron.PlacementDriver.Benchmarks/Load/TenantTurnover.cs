using System.Diagnostics;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>Keeps 15 collections on 30 simulated workers. Every 3 s, it creates one, writes to it, and deletes the oldest.</summary>
internal static class TenantTurnover
{
    private const int WorkerCount = 30;
    private const int CollectionCount = 15;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    // A stall of the machine must not end a run of an hour.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Runs for the given time, and returns the number of collections that were created.</summary>
    public static async Task<int> RunAsync(ProcessCluster cluster, TimeSpan duration, CancellationToken cancellationToken)
    {
        string[] addresses = [.. cluster.Nodes.Select(node => node.Addresses.Grpc)];
        await using var database = new SimulatedDatabase([.. addresses], watches: false, WorkerCount);
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses], CallTimeout = CallTimeout });
        await Eventually.ResultAsync(
            () => cluster.Nodes[0].Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync, list => list.Workers.Count(worker => worker.Healthy) >= WorkerCount);
        using var timer = new PeriodicTimer(Interval);
        var (count, stopwatch) = (0, Stopwatch.StartNew());
        for (; stopwatch.Elapsed < duration && await timer.WaitForNextTickAsync(cancellationToken); count++)
        {
            var request = new CreateCustomCollectionRequest { Name = $"tenant-{count}", Dimension = 4, Rules = new PlacementRules { UseZones = { SimulatedDatabase.Zone } } };
            await client.Admin.CreateCustomCollectionAsync(request, cancellationToken: cancellationToken);
            _ = database.WriteFirstAsync(request.Name);
            if (count >= CollectionCount)
            {
                await client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = $"tenant-{count - CollectionCount}" }, cancellationToken: cancellationToken);
            }
        }

        return count;
    }
}
