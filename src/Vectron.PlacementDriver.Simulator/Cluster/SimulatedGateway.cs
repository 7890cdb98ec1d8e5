using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>A gateway that writes, reads and searches vectors, using cached routes.</summary>
/// <remarks>A null <see cref="RequestOutcome"/> means that the request reached no worker.</remarks>
/// <param name="timeline">The clock.</param>
/// <param name="routes">The gateway's caches.</param>
/// <param name="collections">The collections that exist.</param>
/// <param name="findWorker">Returns the worker that listens at an address, or null.</param>
/// <param name="random">Chooses collections and keys.</param>
internal sealed class SimulatedGateway(
    Timeline timeline, CachedRoutes routes, IReadOnlyList<string> collections, Func<string, SimulatedWorker?> findWorker, Random random)
{
    // The real gateway repeats an upsert for this long while its shard has no leader. It gives up on other errors.
    private static readonly TimeSpan UpsertRetryTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan UpsertRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly GatewaySearch search = new(findWorker);

    // The tracked vectors: acknowledged writes, which later reads must find.
    private readonly WrittenVectors writtenVectors = new(random);

    /// <summary>The outcomes of writes and reads.</summary>
    public RequestTally Requests { get; } = new();

    /// <summary>The outcomes of searches of one shard.</summary>
    public RequestTally Searches { get; } = new();

    /// <summary>The outcomes of fan-out searches.</summary>
    public RequestTally FanOutSearches { get; } = new();

    /// <summary>The outcomes of <see cref="WriteFirst"/>.</summary>
    public RequestTally FirstWrites { get; } = new();

    /// <summary>Whether <see cref="GenerateLoad"/> leaves out its writes for now.</summary>
    public bool AreWritesPaused { get; set; }

    /// <summary>Whether each write deletes its key instead of inserting it.</summary>
    public bool DeletesOnly { get; init; }

    /// <summary>Forgets a collection that is about to be deleted, so that its vectors are no longer read.</summary>
    public void Forget(string collection)
    {
        writtenVectors.Forget(collection);
        routes.Forget(collection);
    }

    /// <summary>
    /// Writes a vector into every shard of a collection that has just been created, as Vectron's quick start does.
    /// </summary>
    /// <param name="collection">The collection.</param>
    /// <param name="onCompleted">Receives whether every shard accepted its vector.</param>
    public void WriteFirst(string collection, Action<bool> onCompleted) =>
        routes.Fetch(collection, status => UpsertAsOneRequest(collection, PickKeyPerShard(status), onCompleted));

    private static ulong[] PickKeyPerShard(GetCollectionStatusResponse? status)
    {
        if (status is null)
        {
            // Without routes, the gateway still attempts one write, so that there is an outcome to record.
            return [0];
        }

        return [.. status.Shards.Select(shard => shard.KeyRangeStart)];
    }

    private void UpsertAsOneRequest(string collection, ulong[] keys, Action<bool> onCompleted)
    {
        var outcomes = new List<RequestOutcome?>();
        foreach (var key in keys)
        {
            Upsert(collection, key, retryUntil: timeline.Elapsed + UpsertRetryTime, OnWriteCompleted);
        }

        void OnWriteCompleted(RequestOutcome? outcome)
        {
            outcomes.Add(outcome);
            if (outcomes.Count != keys.Length)
            {
                return;
            }

            // All writes together count as one request.
            var failures = outcomes.FindAll(each => each != RequestOutcome.Served);
            var wereAllServed = failures.Count == 0;
            var overallOutcome = wereAllServed ? RequestOutcome.Served : failures[0];
            FirstWrites.Record(overallOutcome, timeline.Elapsed);
            onCompleted(wereAllServed);
        }
    }

    /// <summary>Gives a collection its initial data: see <see cref="GatewayFill"/>.</summary>
    public void Fill(string collection, int vectorsPerShard, Action onCompleted)
    {
        bool TryWriteVector(ShardStatus shard, ulong key)
        {
            var outcome = CallWorker(shard, key, isWrite: true);
            TrackIfWritten(collection, key, outcome);
            return outcome == RequestOutcome.Served;
        }

        new GatewayFill(timeline, routes, random, collection, vectorsPerShard, TryWriteVector, onCompleted).Start();
    }

    /// <summary>
    /// Generates load. In each round, the gateway writes a vector, reads a vector, and runs two searches: one on a
    /// single shard and one on all shards.
    /// </summary>
    /// <param name="writes">Whether the load includes the write.</param>
    /// <param name="roundsPerSecond">The number of rounds per second.</param>
    public void GenerateLoad(bool writes = true, int roundsPerSecond = 1)
    {
        if (collections.Count > 0)
        {
            SendRandomRequests(includesWrite: writes && !AreWritesPaused);
        }

        timeline.Schedule(TimeSpan.FromSeconds(1) / roundsPerSecond, () => GenerateLoad(writes, roundsPerSecond));
    }

    private void SendRandomRequests(bool includesWrite)
    {
        var collection = collections[random.Next(collections.Count)];
        var key = (ulong)random.NextInt64(long.MinValue, long.MaxValue);
        if (!includesWrite)
        {
            ReadAndSearch(collection, querySeed: key);
            return;
        }

        Upsert(collection, key, retryUntil: timeline.Elapsed + UpsertRetryTime, outcome =>
        {
            Requests.Record(outcome, timeline.Elapsed);
            ReadAndSearch(collection, querySeed: key);
        });
    }

    private void ReadAndSearch(string collection, ulong querySeed)
    {
        // Read an earlier vector, whose shard may have moved or split since the write.
        if (writtenVectors.PickRandomKey(collection) is { } earlierKey)
        {
            routes.CallWithShard(
                collection,
                earlierKey,
                call: shard => CallWorker(shard, earlierKey, isWrite: false),
                onCompleted: outcome => Requests.Record(outcome, timeline.Elapsed));
        }

        // Without this mixing, the search of one shard would always go to the shard that was just written.
        var queryHash = SplitMix.Of(querySeed);
        routes.CallWithRoutes(
            collection,
            call: status => search.SearchAllShards(status, queryHash),
            onCompleted: outcome =>
            {
                FanOutSearches.Record(outcome, timeline.Elapsed);
                SearchOneShard(collection, queryHash);
            });
    }

    private void SearchOneShard(string collection, ulong queryHash) => routes.CallWithRoutes(
        collection,
        call: status => search.SearchOneShard(status, queryHash),
        onCompleted: outcome => Searches.Record(outcome, timeline.Elapsed));

    /// <summary>Reads back every tracked vector, using the driver's current routes.</summary>
    /// <param name="onCompleted">
    /// Receives the number of unreadable vectors and the total number of tracked vectors.
    /// </param>
    public void ReadAll(Action<int, int> onCompleted) =>
        new GatewayReadBack(timeline, routes, collections, writtenVectors, ReadVector, onCompleted).Start();

    private RequestOutcome? ReadVector(GetCollectionStatusResponse status, ulong key) =>
        CallWorker(CachedRoutes.FindShard(status, key), key, isWrite: false);

    private void Upsert(string collection, ulong key, TimeSpan retryUntil, Action<RequestOutcome?> onCompleted)
    {
        routes.CallWithShard(collection, key, shard => CallWorker(shard, key, isWrite: true), RetryOrComplete);

        void RetryOrComplete(RequestOutcome? outcome)
        {
            if (outcome == RequestOutcome.NoLeader && timeline.Elapsed < retryUntil)
            {
                timeline.Schedule(UpsertRetryDelay, () => Upsert(collection, key, retryUntil, onCompleted));
                return;
            }

            TrackIfWritten(collection, key, outcome);
            onCompleted(outcome);
        }
    }

    private void TrackIfWritten(string collection, ulong key, RequestOutcome? outcome)
    {
        // The collection may have been deleted while the write was under way.
        if (outcome == RequestOutcome.Served && collections.Contains(collection) && !DeletesOnly)
        {
            writtenVectors.Add(collection, key);
        }
    }

    private RequestOutcome? CallWorker(ShardStatus shard, ulong key, bool isWrite)
    {
        var hasLeader = shard.LeaderGrpcAddress.Length > 0;
        var address = hasLeader ? shard.LeaderGrpcAddress : shard.ReplicaGrpcAddresses.FirstOrDefault(defaultValue: "");
        var worker = findWorker(address);
        return isWrite && DeletesOnly
            ? worker?.Write(shard.ShardId, shard.ShardEpoch, new VectorWrite(key, IsDeletion: true))
            : worker?.Serve(shard.ShardId, shard.ShardEpoch, key, isWrite);
    }
}
