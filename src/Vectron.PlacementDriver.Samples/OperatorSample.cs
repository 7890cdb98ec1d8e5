using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Samples;

/// <summary>A sample admin tool: prints the cluster's status and then watches for changes.</summary>
internal static class OperatorSample
{
    public static async Task RunAsync(string[] addresses, CancellationToken cancellationToken)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] });
        var status = await client.Admin.GetClusterStatusAsync(call: null, cancellationToken);
        Console.WriteLine($"node {status.Value.LeaderNodeId} is the leader; healthy workers: {status.Value.Counts.HealthyWorkers}");
        try
        {
            await foreach (var update in client.WatchPicturesAsync(new WatchRequest(), cancellationToken))
            {
                // Each update contains a complete snapshot of the cluster.
                var cluster = update.Picture;
                Console.WriteLine(
                    $"revision {cluster.Revision}: workers {cluster.Workers.Count}, collections {cluster.Collections.Count}, shards {cluster.Shards.Count} ({update.Step})");
            }
        }
        catch (OperationCanceledException)
        {
            // The user interrupted the program.
        }
    }
}
