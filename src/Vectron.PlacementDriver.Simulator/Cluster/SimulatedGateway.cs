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

    // A client gives up on a held call after this time.
    private static readonly TimeSpan CallDeadline = TimeSpan.FromSeconds(10);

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

    /// <summary>How many of 100 writes of <see cref="GenerateLoad"/> give an earlier vector a new value.</summary>
    public int UpdatePercent { get; set; }

    /// <summary>How many of 100 such writes delete an earlier vector. Updates take their share first.</summary>
    public int DeletePercent { get; set; }

    /// <summary>
    /// Takes the shard, the worker and the key of a read that missed a write. If it returns true, the read counts as
    /// <see cref="RequestOutcome.Incomplete"/>, which fails a run only when all vectors are read at its end.
    /// </summary>
    public Func<ulong, ulong, ulong, bool> ExcusesWrongRead { get; set; } = (_, _, _) => false;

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
            Upsert(collection, CreateFirstWrite(key), retryUntil: timeline.Elapsed + UpsertRetryTime, outcome =>
            {
                TrackIfWritten(collection, key, outcome);
                OnWriteCompleted(outcome);
            });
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
            var outcome = Write(shard, CreateFirstWrite(key));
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

        var write = ChooseWrite(collection, key);
        Upsert(collection, write, retryUntil: timeline.Elapsed + UpsertRetryTime, outcome =>
        {
            var isNewKey = write.Key == key;
            if (isNewKey)
            {
                TrackIfWritten(collection, key, outcome);
            }

            Requests.Record(outcome, timeline.Elapsed);
            ReadAndSearch(collection, querySeed: key);
        });
    }

    private VectorWrite CreateFirstWrite(ulong key) => new(key, IsDeletion: DeletesOnly);

    private VectorWrite ChooseWrite(string collection, ulong newKey)
    {
        // The new key is random already, so it can make this choice too.
        var percentile = (int)(newKey % 100);
        if (percentile < UpdatePercent + DeletePercent && writtenVectors.PickRandomKey(collection) is { } earlierKey)
        {
            return new VectorWrite(earlierKey, IsDeletion: percentile >= UpdatePercent);
        }

        return CreateFirstWrite(newKey);
    }

    private void ReadAndSearch(string collection, ulong querySeed)
    {
        // Read an earlier vector, whose shard may have moved or split since the write.
        if (writtenVectors.PickRandomKey(collection) is { } earlierKey)
        {
            CallUntilReleased(
                collection,
                earlierKey,
                call: shard => Read(shard, earlierKey),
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
        Read(CachedRoutes.FindShard(status, key), key);

    private void Upsert(string collection, VectorWrite write, TimeSpan retryUntil, Action<RequestOutcome?> onCompleted)
    {
        CallUntilReleased(collection, write.Key, shard => Write(shard, write), RetryOrComplete);

        void RetryOrComplete(RequestOutcome? outcome)
        {
            if (outcome == RequestOutcome.NoLeader && timeline.Elapsed < retryUntil)
            {
                timeline.Schedule(UpsertRetryDelay, () => Upsert(collection, write, retryUntil, onCompleted));
                return;
            }

            onCompleted(outcome);
        }
    }

    // A held call is played as a repeated one. Its worker then reports a stale epoch, so it gets one more attempt.
    private void CallUntilReleased(
        string collection, ulong key, Func<ShardStatus, RequestOutcome?> call, Action<RequestOutcome?> onCompleted)
    {
        var deadline = timeline.Elapsed + CallDeadline;
        Attempt();

        void Attempt() => routes.CallWithShard(collection, key, call, outcome =>
        {
            if (outcome == RequestOutcome.Held && timeline.Elapsed < deadline)
            {
                timeline.Schedule(UpsertRetryDelay, Attempt);
                return;
            }

            onCompleted(outcome);
        });
    }

    private void TrackIfWritten(string collection, ulong key, RequestOutcome? outcome)
    {
        // The collection may have been deleted while the write was under way.
        if (outcome == RequestOutcome.Served && collections.Contains(collection) && !DeletesOnly)
        {
            writtenVectors.Add(collection, key);
        }
    }

    private RequestOutcome? Write(ShardStatus shard, VectorWrite write) =>
        FindRouteLeader(shard)?.Write(shard.ShardId, shard.ShardEpoch, write);

    private RequestOutcome? Read(ShardStatus shard, ulong key)
    {
        var worker = FindRouteLeader(shard);
        var outcome = worker?.Read(shard.ShardId, shard.ShardEpoch, key);
        var isExcused = outcome == RequestOutcome.WrongAnswer && ExcusesWrongRead(shard.ShardId, worker!.Id, key);
        return isExcused ? RequestOutcome.Incomplete : outcome;
    }

    private SimulatedWorker? FindRouteLeader(ShardStatus shard)
    {
        var hasLeader = shard.LeaderGrpcAddress.Length > 0;
        var address = hasLeader ? shard.LeaderGrpcAddress : shard.ReplicaGrpcAddresses.FirstOrDefault(defaultValue: "");
        return findWorker(address);
    }
}
