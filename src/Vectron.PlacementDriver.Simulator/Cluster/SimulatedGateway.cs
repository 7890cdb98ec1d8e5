using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>A gateway that writes, reads and searches vectors, using cached routes.</summary>
/// <param name="timeline">The clock.</param>
/// <param name="network">The network to the driver.</param>
/// <param name="collections">The collections that exist.</param>
/// <param name="findWorker">Returns the worker that listens at an address, or null.</param>
/// <param name="random">Chooses collections and keys.</param>
internal sealed class SimulatedGateway(
    Timeline timeline, Network network, IReadOnlyList<string> collections, Func<string, SimulatedWorker?> findWorker, Random random)
{
    private const int MaxReadRetries = 30;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly CachedRoutes routes = new(timeline, network);
    private readonly GatewaySearch search = new(findWorker);
    private readonly WrittenVectors written = new(random);

    /// <summary>The outcomes of writes and reads.</summary>
    public RequestTally Requests { get; } = new();

    /// <summary>The outcomes of searches of one shard.</summary>
    public RequestTally Searches { get; } = new();

    /// <summary>The outcomes of fan-out searches.</summary>
    public RequestTally FanOuts { get; } = new();

    /// <summary>Forgets a collection that is about to be deleted, so that its vectors are no longer read.</summary>
    public void Forget(string collection)
    {
        written.Forget(collection);
        routes.Forget(collection);
    }

    /// <summary>Writes vectors into every shard of a collection, retrying until all writes succeed.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="vectors">The number of vectors for each shard.</param>
    /// <param name="done">Called when all are written.</param>
    public void Fill(string collection, int vectors, Action done) => Fill(collection, vectors, [], done);

    /// <summary>
    /// Starts the load. Every second it writes a vector, reads a vector, and runs a single-shard and a fan-out search.
    /// </summary>
    public void Run()
    {
        if (collections.Count > 0)
        {
            // After each write, read an earlier vector. Its shard may have moved or split in the meantime.
            var collection = collections[random.Next(collections.Count)];
            var key = (ulong)random.NextInt64(long.MinValue, long.MaxValue);
            SendRequest(collection, key, isWrite: true, outcome =>
            {
                RecordWrite(collection, key, outcome);
                if (written.Any(collection) is { } other)
                {
                    SendRequest(collection, other, isWrite: false, _ => { });
                }

                Search(collection, SplitMix.Of(key));
            });
        }

        timeline.After(Pause, Run);
    }

    /// <summary>
    /// Reads every remembered vector, using the driver's current routes. A worker may learn a new epoch a few seconds
    /// after the gateway, so reads that are refused as stale are retried for a while.
    /// </summary>
    /// <param name="done">Receives the number of unreadable vectors and the total number of remembered vectors.</param>
    public void ReadAll(Action<int, int> done) => ReadAll([.. collections], 0, (0, 0), MaxReadRetries, done);

    private void ReadAll(string[] names, int next, (int Missing, int All) sum, int retriesLeft, Action<int, int> done)
    {
        if (next == names.Length)
        {
            done(sum.Missing, sum.All);
            return;
        }

        routes.Fetch(names[next], status =>
        {
            if (status is null)
            {
                // A message was lost, or the collection has just been deleted.
                timeline.After(Pause, () => ReadAll([.. collections], 0, (0, 0), retriesLeft, done));
                return;
            }

            var keys = written.All(names[next]);
            var outcomes = keys.Select(key => CallWorker(status, key, isWrite: false)).Where(outcome => outcome != RequestOutcome.Served).ToArray();
            if (retriesLeft > 0 && outcomes.Contains(RequestOutcome.StaleEpoch))
            {
                timeline.After(Pause, () => ReadAll([.. collections], 0, (0, 0), retriesLeft - 1, done));
                return;
            }

            ReadAll(names, next + 1, (sum.Missing + outcomes.Length, sum.All + keys.Count), retriesLeft, done);
        });
    }

    private void Fill(string collection, int vectors, HashSet<uint> filled, Action done) => routes.Fetch(collection, status =>
    {
        foreach (var shard in status?.Shards.Where(shard => !filled.Contains(shard.ShardId)) ?? [])
        {
            var width = shard.KeyRangeEnd - shard.KeyRangeStart;
            var keys = Enumerable.Range(0, vectors).Select(_ => shard.KeyRangeStart + (ulong)(random.NextDouble() * width / 2)).ToArray();
            if (Array.TrueForAll(keys, key => RecordWrite(collection, key, CallWorker(status!, key, isWrite: true))))
            {
                filled.Add(shard.ShardId);
            }
        }

        if (status is not null && filled.Count == status.Shards.Count)
        {
            done();
        }
        else
        {
            timeline.After(Pause, () => Fill(collection, vectors, filled, done));
        }
    });

    private bool RecordWrite(string collection, ulong key, RequestOutcome? outcome)
    {
        if (outcome == RequestOutcome.Served && collections.Contains(collection))
        {
            written.Add(collection, key);
        }

        return outcome == RequestOutcome.Served;
    }

    private void SendRequest(string collection, ulong key, bool isWrite, Action<RequestOutcome?> answered) =>
        routes.Use(collection, status => CallWorker(status, key, isWrite), outcome =>
        {
            Requests.Count(outcome, timeline.Elapsed);
            answered(outcome);
        });

    private void Search(string collection, ulong query) => routes.Use(collection, status => search.SearchAllShards(status, query), fanOutOutcome =>
    {
        FanOuts.Count(fanOutOutcome, timeline.Elapsed);
        routes.Use(collection, status => search.SearchOneShard(status, query), singleShardOutcome => Searches.Count(singleShardOutcome, timeline.Elapsed));
    });

    // Writes and reads go to the leader, or to the first replica if no leader is known.
    private RequestOutcome? CallWorker(GetCollectionStatusResponse status, ulong key, bool isWrite)
    {
        var shard = CachedRoutes.ShardOf(status, key);
        var address = shard.LeaderGrpcAddress.Length > 0 ? shard.LeaderGrpcAddress : shard.ReplicaGrpcAddresses.FirstOrDefault("");
        return findWorker(address)?.Serve(shard.ShardId, shard.ShardEpoch, key, isWrite);
    }
}
