using System.Diagnostics;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>
/// Searches like Vectron's gateway with fan-out: it picks one address for each shard from its cached routes, and tries
/// no other. A failed search does not refresh the cache.
/// </summary>
internal sealed class FanOutGateway(PlacementService.PlacementServiceClient driver, string collection, TimeSpan cacheLifetime) : IDisposable
{
    private readonly Dictionary<string, GrpcChannel> channels = [];
    private GetCollectionStatusResponse? routes;
    private long fetchedTimestamp;
    private long queryCount;

    /// <summary>The number of shards whose cached routes name an address.</summary>
    public int CountRoutesTo(string address) => routes?.Shards.Count(shard => GetAddresses(shard).Contains(address)) ?? 0;

    /// <summary>Searches all shards. Returns false if the driver or any of the chosen workers fails to answer.</summary>
    public async Task<bool> TrySearchAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (routes is null || Stopwatch.GetElapsedTime(fetchedTimestamp) >= cacheLifetime)
            {
                routes = await driver.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = collection }, cancellationToken: cancellationToken);
                fetchedTimestamp = Stopwatch.GetTimestamp();
            }

            var query = queryCount++;
            var addresses = routes.Shards.Select(shard => Pick(GetAddresses(shard), query + shard.ShardId)).Distinct();
            await Task.WhenAll(addresses.Select(address => Connect(address).SearchAsync(new SearchRequest(), cancellationToken: cancellationToken).ResponseAsync));
            return true;
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }
    }

    private static string Pick(string[] addresses, long hash) => addresses[hash % addresses.Length];

    private static string[] GetAddresses(ShardStatus shard) => [.. shard.ReplicaGrpcAddresses.Append(shard.LeaderGrpcAddress).Where(address => address.Length > 0)];

    private WorkerService.WorkerServiceClient Connect(string address)
    {
        if (!channels.TryGetValue(address, out var channel))
        {
            // With its own HTTP client, a channel has no reconnection backoff, which would delay a restarted worker's return.
            channels[address] = channel = GrpcChannel.ForAddress($"http://{address}", new GrpcChannelOptions { HttpClient = new HttpClient(), DisposeHttpClient = true });
        }

        return new WorkerService.WorkerServiceClient(channel);
    }
}
