using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Records the leader of each shard of a collection at each revision, from one node's watch stream.</summary>
internal sealed class LeaderRecorder : IAsyncDisposable
{
    private readonly CancellationTokenSource stopSource = new();
    private readonly PlacementDriverClient client;
    private readonly Dictionary<ulong, SortedList<long, ulong>> leaderHistoryByShardId = [];
    private readonly Lock gate = new();
    private readonly Task watchTask;
    private long revision;

    public LeaderRecorder(string address, string collection)
    {
        client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [address] });
        watchTask = WatchAsync(collection);
    }

    /// <summary>Counts the routes whose worker was not the shard's leader at the routing table's revision.</summary>
    public async Task<long> CountWrongRoutesAsync(IReadOnlyList<RoutingTable> tables, IReadOnlyDictionary<ulong, string> addresses)
    {
        await Eventually.TrueAsync(
            () => Task.FromResult(Volatile.Read(ref revision) >= tables[^1].Revision), () => "the watch stream should reach the revision of the last routing table");
        lock (gate)
        {
            return tables.Sum(table => table.Collections.Values.Sum(routes => routes.Shards.LongCount(shard =>
                GetLeaderAt(shard.Id, table.Revision) is var leader && leader != 0 && shard.ServingAddress != addresses[leader])));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await watchTask;
        await client.DisposeAsync();
        stopSource.Dispose();
    }

    private ulong GetLeaderAt(ulong shard, long atRevision) => leaderHistoryByShardId[shard].LastOrDefault(change => change.Key <= atRevision).Value;

    private async Task WatchAsync(string collection)
    {
        try
        {
            await foreach (var response in client.WatchAsync(new WatchRequest { Collection = collection }, stopSource.Token))
            {
                lock (gate)
                {
                    foreach (var shard in response.State?.Shards ?? [])
                    {
                        if (!leaderHistoryByShardId.TryGetValue(shard.ShardId, out var history))
                        {
                            leaderHistoryByShardId[shard.ShardId] = history = [];
                        }

                        history[response.Revision] = shard.LeaderId;
                    }

                    Volatile.Write(ref revision, response.Revision);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The recorder was disposed.
        }
    }
}
