using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>A gateway that writes, reads and searches vectors, using cached routes.</summary>
/// <param name="timeline">The clock.</param>
/// <param name="routes">The gateway's caches.</param>
/// <param name="collections">The collections that exist.</param>
/// <param name="findWorker">Returns the worker that listens at an address, or null.</param>
/// <param name="random">Chooses collections and keys.</param>
internal sealed class SimulatedGateway(
    Timeline timeline, CachedRoutes routes, IReadOnlyList<string> collections, Func<string, SimulatedWorker?> findWorker, Random random)
{
    private const int MaxReadRetries = 30;

    private static readonly (int Missing, int Total) NoReads = (0, 0);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The real gateway repeats an upsert for this long while its shard has no leader. It gives up on other errors.
    private static readonly TimeSpan UpsertRetryTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan UpsertRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly GatewaySearch search = new(findWorker);
    private readonly WrittenVectors writtenVectors = new(random);

    /// <summary>The outcomes of writes and reads.</summary>
    public RequestTally Requests { get; } = new();

    /// <summary>The outcomes of searches of one shard.</summary>
    public RequestTally Searches { get; } = new();

    /// <summary>The outcomes of fan-out searches.</summary>
    public RequestTally FanOutSearches { get; } = new();

    /// <summary>The outcomes of <see cref="WriteFirst"/>.</summary>
    public RequestTally FirstWrites { get; } = new();

    /// <summary>Writes a vector into every shard of a collection that has just been created, as Vectron's quick start does.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="onCompleted">Receives whether every shard accepted its vector.</param>
    public void WriteFirst(string collection, Action<bool> onCompleted) => routes.Fetch(collection, status =>
    {
        var outcomes = new List<RequestOutcome?>();
        // Without routes, the gateway still attempts one write, so that there is an outcome to record.
        var keys = status?.Shards.Select(shard => shard.KeyRangeStart).ToArray() ?? [0UL];
        foreach (var key in keys)
        {
            Upsert(collection, key, timeline.Elapsed + UpsertRetryTime, outcome =>
            {
                outcomes.Add(outcome);
                if (outcomes.Count == keys.Length)
                {
                    var worst = outcomes.FirstOrDefault(each => each != RequestOutcome.Served, RequestOutcome.Served);
                    FirstWrites.Record(worst, timeline.Elapsed);
                    onCompleted(worst == RequestOutcome.Served);
                }
            });
        }
    });

    /// <summary>Forgets a collection that is about to be deleted, so that its vectors are no longer read.</summary>
    public void Forget(string collection)
    {
        writtenVectors.Forget(collection);
        routes.Forget(collection);
    }

    /// <summary>Writes vectors into every shard of a collection, retrying until all writes succeed.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="vectorsPerShard">The number of vectors for each shard.</param>
    /// <param name="onCompleted">Called when all vectors are written.</param>
    public void Fill(string collection, int vectorsPerShard, Action onCompleted) => Fill(collection, vectorsPerShard, [], onCompleted);

    /// <summary>
    /// Generates load. Every second, the gateway writes a vector, reads a vector, and runs two searches: one on a
    /// single shard and one on all shards.
    /// </summary>
    public void GenerateLoad(bool writes = true)
    {
        if (collections.Count > 0)
        {
            // After each write, read an earlier vector. Its shard may have moved or split in the meantime.
            var collection = collections[random.Next(collections.Count)];
            var key = (ulong)random.NextInt64(long.MinValue, long.MaxValue);
            if (writes)
            {
                Upsert(collection, key, timeline.Elapsed + UpsertRetryTime, outcome =>
                {
                    Requests.Record(outcome, timeline.Elapsed);
                    ReadAndSearch(collection, key);
                });
            }
            else
            {
                ReadAndSearch(collection, key);
            }
        }

        timeline.Schedule(Interval, () => GenerateLoad(writes));
    }

    /// <summary>
    /// Reads back every tracked vector, using the driver's current routes. A worker may learn a new epoch a few seconds
    /// later than the gateway does, so reads that are refused for a stale epoch are retried for a while.
    /// </summary>
    /// <param name="onCompleted">Receives the number of unreadable vectors and the total number of tracked vectors.</param>
    public void ReadAll(Action<int, int> onCompleted) =>
        ReadAll([.. collections], index: 0, NoReads, MaxReadRetries, onCompleted);

    // Reads the collection at the index, then continues with the next index. A retry starts over with all collections.
    private void ReadAll(string[] names, int index, (int Missing, int Total) totals, int retriesLeft, Action<int, int> onCompleted)
    {
        if (index == names.Length)
        {
            onCompleted(totals.Missing, totals.Total);
            return;
        }

        routes.Fetch(names[index], status =>
        {
            if (status is null)
            {
                // A message was lost, or the collection has just been deleted.
                timeline.Schedule(Interval, () => ReadAll([.. collections], 0, NoReads, retriesLeft, onCompleted));
                return;
            }

            var keys = writtenVectors.GetKeys(names[index]);
            var failures = keys
                .Select(key => CallWorker(CachedRoutes.FindShard(status, key), key, isWrite: false))
                .Where(outcome => outcome != RequestOutcome.Served)
                .ToArray();
            if (retriesLeft > 0 && failures.Contains(RequestOutcome.StaleEpoch))
            {
                timeline.Schedule(Interval, () => ReadAll([.. collections], 0, NoReads, retriesLeft - 1, onCompleted));
                return;
            }

            var newTotals = (totals.Missing + failures.Length, totals.Total + keys.Count);
            ReadAll(names, index + 1, newTotals, retriesLeft, onCompleted);
        });
    }

    private void Fill(string collection, int vectorsPerShard, HashSet<uint> filledShardIds, Action onCompleted) => routes.Fetch(collection, status =>
    {
        foreach (var shard in status?.Shards.Where(shard => !filledShardIds.Contains(shard.ShardId)) ?? [])
        {
            if (TryFillShard(collection, shard, vectorsPerShard))
            {
                filledShardIds.Add(shard.ShardId);
            }
        }

        if (status is not null && filledShardIds.Count == status.Shards.Count)
        {
            onCompleted();
        }
        else
        {
            timeline.Schedule(Interval, () => Fill(collection, vectorsPerShard, filledShardIds, onCompleted));
        }
    });

    private bool TryFillShard(string collection, ShardStatus shard, int vectorCount)
    {
        // The keys are random, and lie in the lower half of the shard's range.
        var width = shard.KeyRangeEnd - shard.KeyRangeStart;
        var keys = Enumerable.Range(0, vectorCount)
            .Select(_ => shard.KeyRangeStart + (ulong)(random.NextDouble() * width / 2))
            .ToArray();
        foreach (var key in keys)
        {
            var outcome = CallWorker(shard, key, isWrite: true);
            RecordWrite(collection, key, outcome);
            if (outcome != RequestOutcome.Served)
            {
                return false;
            }
        }

        return true;
    }

    private void ReadAndSearch(string collection, ulong queryKey)
    {
        if (writtenVectors.PickRandomKey(collection) is { } earlierKey)
        {
            routes.CallWithShard(collection, earlierKey, shard => CallWorker(shard, earlierKey, isWrite: false), outcome => Requests.Record(outcome, timeline.Elapsed));
        }

        Search(collection, SplitMix.Of(queryKey));
    }

    private void RecordWrite(string collection, ulong key, RequestOutcome? outcome)
    {
        if (outcome == RequestOutcome.Served && collections.Contains(collection))
        {
            writtenVectors.Add(collection, key);
        }
    }

    private void Upsert(string collection, ulong key, TimeSpan retryUntil, Action<RequestOutcome?> onCompleted) =>
        routes.CallWithShard(collection, key, shard => CallWorker(shard, key, isWrite: true), outcome =>
        {
            if (outcome == RequestOutcome.NoLeader && timeline.Elapsed < retryUntil)
            {
                timeline.Schedule(UpsertRetryDelay, () => Upsert(collection, key, retryUntil, onCompleted));
                return;
            }

            RecordWrite(collection, key, outcome);
            onCompleted(outcome);
        });

    private void Search(string collection, ulong queryHash) => routes.CallWithRoutes(collection, status => search.SearchAllShards(status, queryHash), fanOutOutcome =>
    {
        FanOutSearches.Record(fanOutOutcome, timeline.Elapsed);
        routes.CallWithRoutes(collection, status => search.SearchOneShard(status, queryHash), singleShardOutcome => Searches.Record(singleShardOutcome, timeline.Elapsed));
    });

    // Writes and reads go to the leader, or to the first replica if no leader is known.
    private RequestOutcome? CallWorker(ShardStatus shard, ulong key, bool isWrite)
    {
        var address = shard.LeaderGrpcAddress.Length > 0 ? shard.LeaderGrpcAddress : shard.ReplicaGrpcAddresses.FirstOrDefault("");
        return findWorker(address)?.Serve(shard.ShardId, shard.ShardEpoch, key, isWrite);
    }
}
