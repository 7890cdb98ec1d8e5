using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// Serves <c>Search</c> and <c>GetVector</c> for a simulated worker, with the same status codes as the real worker.
/// </summary>
/// <param name="worker">The worker.</param>
/// <param name="gate">The lock that protects the worker.</param>
/// <param name="groups">The simulated Raft groups of the shards.</param>
/// <param name="time">The clock that determines when leases and cached results expire.</param>
internal sealed class WorkerEndpoint(SimulatedWorker worker, Lock gate, ShardGroups groups, TimeProvider time) : WorkerService.WorkerServiceBase
{
    private const int DefaultResultCount = 10;

    // A request with this shard id addresses all of the worker's shards.
    private const ulong AllShards = 0;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromMilliseconds(200);

    // The recent search results. The queue lists the same requests as the cache, oldest first.
    private readonly Dictionary<SearchRequest, SearchResponse> cache = [];
    private readonly Queue<(SearchRequest Request, long CachedTimestamp)> expiryQueue = [];

    /// <summary>The number of calls received.</summary>
    public int CallCount { get; private set; }

    /// <summary>The share of the stored vectors that the index holds.</summary>
    public int IndexedPercent { get; set; } = 100;

    /// <summary>The stored vectors that searches skip.</summary>
    public HashSet<string> SkippedIds { get; set; } = [];

    /// <summary>Whether "dot" ranks by the dot product. The real worker ranks it by Euclidean distance.</summary>
    public bool ComputesDotProducts { get; set; }

    /// <summary>Decides whether the worker's process ends during a search.</summary>
    public Func<SearchRequest, bool> IsFatal { get; set; } = _ => false;

    public override Task<SearchResponse> Search(SearchRequest request, ServerCallContext context)
    {
        lock (gate)
        {
            BeginCall();
            if (request.Vector.Count == 0)
            {
                throw Error(StatusCode.InvalidArgument, "the query has no components");
            }

            RequireEpoch(request.ShardId, request.ShardEpoch);
            if (request.Linearizable && worker.Profile.IsSearchOnly)
            {
                throw Error(StatusCode.FailedPrecondition, "a search-only worker cannot search linearizably");
            }

            if (IsFatal(request))
            {
                Crash(context);
                throw new RpcException(Status.DefaultCancelled);
            }

            var response = request.Linearizable ? RunSearch(request) : RunCachedSearch(request);
            return Task.FromResult(response);
        }
    }

    public override Task<GetVectorResponse> GetVector(GetVectorRequest request, ServerCallContext context)
    {
        lock (gate)
        {
            var shardId = request.ShardId;
            BeginCall();
            if (worker.Profile.IsSearchOnly)
            {
                throw Error(StatusCode.FailedPrecondition, "get not supported on search-only worker");
            }

            RequireEpoch(shardId, request.ShardEpoch);
            if (request.LeaseExpiryUnixMs > 0 && time.GetUtcNow().ToUnixTimeMilliseconds() > request.LeaseExpiryUnixMs)
            {
                throw Error(StatusCode.FailedPrecondition, "shard lease expired");
            }

            var isReady = RunsShard(shardId) && KnowsLeader(shardId);
            if (!isReady)
            {
                throw Error(StatusCode.Unavailable, $"shard {shardId} is not ready");
            }

            if (!groups.CanServe(shardId, worker.Id))
            {
                throw Error(StatusCode.Internal, $"the read from shard {shardId} timed out");
            }

            var found = groups.FindVector(shardId, worker.Id, KeyHash.Of(request.Id))
                ?? throw Error(StatusCode.NotFound, $"there is no vector '{request.Id}'");
            var vector = new Vector { Id = found.Id, Vector_ = { found.Values } };
            return Task.FromResult(new GetVectorResponse { Vector = vector });
        }
    }

    private static RpcException Error(StatusCode code, string message) => new(new Status(code, message));

    // The simulator keeps a stopped worker's port open, so that no other program can take the port. Calls to the
    // stopped worker return UNAVAILABLE, as if the connection had been refused.
    private void BeginCall()
    {
        CallCount++;
        if (!worker.IsListening)
        {
            throw Error(StatusCode.Unavailable, "the worker is not running");
        }
    }

    private void RequireEpoch(ulong shardId, ulong epoch)
    {
        var hasEpoch = shardId != AllShards;
        if (hasEpoch && !worker.AcceptsEpoch(shardId, epoch))
        {
            throw Error(StatusCode.FailedPrecondition, $"this worker does not know shard {shardId} at epoch {epoch}");
        }
    }

    private void Crash(ServerCallContext context)
    {
        worker.Stop();
        var connection = context.GetHttpContext().Features.Get<IConnectionLifetimeFeature>()!;
        connection.Abort();
    }

    private bool RunsShard(ulong shardId) => worker.FindAssignment(shardId) is not null;

    private bool KnowsLeader(ulong shardId) => groups.GetLeaderKnownTo(shardId, worker.Id) != 0;

    private SearchResponse RunCachedSearch(SearchRequest request)
    {
        RemoveExpiredResults();
        if (cache.TryGetValue(request, out var cached))
        {
            return cached;
        }

        var response = RunSearch(request);
        if (response.Ids.Count > 0)
        {
            cache[request] = response;
            expiryQueue.Enqueue((request, time.GetTimestamp()));
        }

        return response;
    }

    private void RemoveExpiredResults()
    {
        while (expiryQueue.TryPeek(out var oldest) && time.GetElapsedTime(oldest.CachedTimestamp) >= CacheLifetime)
        {
            expiryQueue.Dequeue();
            cache.Remove(oldest.Request);
        }
    }

    private SearchResponse RunSearch(SearchRequest request)
    {
        var searchesAllShards = request.ShardId == AllShards;
        var shardIds = searchesAllShards ? worker.RunningShards : [request.ShardId];
        var found = new List<(string Id, double Distance)>();
        foreach (var shardId in shardIds)
        {
            try
            {
                found.AddRange(SearchShard(shardId, request));
            }
            catch (RpcException) when (searchesAllShards)
            {
                // Skip the shard that cannot be searched.
            }
        }

        var resultCount = request.K > 0 ? request.K : DefaultResultCount;
        var nearest = found.OrderBy(result => result.Distance).Take(resultCount);
        return new SearchResponse { Ids = { nearest.Select(result => result.Id) } };
    }

    // The real worker returns errors from its Raft library and its index unchanged, so gRPC reports them as UNKNOWN.
    private IEnumerable<(string Id, double Distance)> SearchShard(ulong shardId, SearchRequest request)
    {
        var vectors = worker.FindSearchableVectors(shardId);
        if (vectors is null)
        {
            var code = worker.Profile.IsSearchOnly ? StatusCode.Unavailable : StatusCode.Unknown;
            throw Error(code, $"shard {shardId} is not ready");
        }

        if (request.Linearizable && !groups.CanServe(shardId, worker.Id))
        {
            throw Error(StatusCode.Unknown, $"the read from shard {shardId} timed out");
        }

        var shard = worker.FindAssignment(shardId)!;
        if (request.Vector.Count != shard.Dimension)
        {
            throw Error(
                StatusCode.Unknown,
                $"the query has dimension {request.Vector.Count}, but the index has dimension {shard.Dimension}");
        }

        var index = IndexedPercent < 100 || SkippedIds.Count > 0 ? Array.FindAll(vectors, IsIndexed) : vectors;
        var fallsBackToEuclidean = shard.Distance == "dot" && !ComputesDotProducts;
        var metric = fallsBackToEuclidean ? "euclidean" : shard.Distance;
        return VectorSearch.FindNearest(index, [.. request.Vector], metric, worker.Id);
    }

    // A hash selects the indexed vectors, so a worker always misses the same vectors.
    private bool IsIndexed(StoredVector vector)
    {
        var hash = SplitMix.Of(KeyHash.Of(vector.Id) + worker.Id);
        var percentile = (int)(hash % 100);
        return percentile < IndexedPercent && !SkippedIds.Contains(vector.Id);
    }
}
