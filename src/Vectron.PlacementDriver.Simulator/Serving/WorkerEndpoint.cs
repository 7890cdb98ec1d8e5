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
/// <param name="time">The clock that determines when cached results expire.</param>
internal sealed class WorkerEndpoint(SimulatedWorker worker, Lock gate, ShardGroups groups, TimeProvider time) : WorkerService.WorkerServiceBase
{
    private const int DefaultResultCount = 10;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<SearchRequest, SearchResponse> cache = [];
    private readonly Queue<(SearchRequest Request, long CachedTimestamp)> expiryQueue = [];

    /// <summary>The number of calls received.</summary>
    public int CallCount { get; private set; }

    /// <summary>The share of the stored vectors that the index holds.</summary>
    public int IndexedPercent { get; set; } = 100;

    /// <summary>Whether "dot" ranks by the dot product. The real worker ranks it by Euclidean distance.</summary>
    public bool ComputesDotProducts { get; set; }

    /// <summary>Decides whether the worker's process ends during a search.</summary>
    public Func<SearchRequest, bool> IsFatal { get; set; } = _ => false;

    public override Task<SearchResponse> Search(SearchRequest request, ServerCallContext context)
    {
        lock (gate)
        {
            BeginCall();
            Require(request.Vector.Count > 0, StatusCode.InvalidArgument, "the query has no components");
            RequireEpoch(request.ShardId, request.ShardEpoch);
            Require(!(request.Linearizable && worker.Profile.IsSearchOnly), StatusCode.FailedPrecondition, "a search-only worker cannot search linearizably");
            if (IsFatal(request))
            {
                worker.Stop();
                context.GetHttpContext().Features.Get<IConnectionLifetimeFeature>()!.Abort();
                throw new RpcException(Status.DefaultCancelled);
            }

            return Task.FromResult(request.Linearizable ? RunSearch(request) : RunCachedSearch(request));
        }
    }

    public override Task<GetVectorResponse> GetVector(GetVectorRequest request, ServerCallContext context)
    {
        lock (gate)
        {
            var shardId = request.ShardId;
            BeginCall();
            Require(!worker.Profile.IsSearchOnly, StatusCode.FailedPrecondition, "a search-only worker cannot get a vector");
            RequireEpoch(shardId, request.ShardEpoch);
            var runsShard = worker.FindAssignment(shardId) is not null;
            var isReady = runsShard && groups.GetLeaderKnownTo(shardId, worker.Id) != 0;
            Require(isReady, StatusCode.Unavailable, $"shard {shardId} is not ready");
            Require(groups.CanServe(shardId, worker.Id), StatusCode.Internal, $"the read from shard {shardId} timed out");
            var found = groups.FindVector(shardId, worker.Id, KeyHash.Of(request.Id))
                ?? throw new RpcException(new Status(StatusCode.NotFound, $"there is no vector '{request.Id}'"));
            return Task.FromResult(new GetVectorResponse { Vector = new Vector { Id = found.Id, Vector_ = { found.Values } } });
        }
    }

    private static void Require(bool condition, StatusCode code, string message)
    {
        if (!condition)
        {
            throw new RpcException(new Status(code, message));
        }
    }

    // The simulator keeps a stopped worker's port open, so that no other program can take the port. Calls to the
    // stopped worker return UNAVAILABLE, as if the connection had been refused.
    private void BeginCall()
    {
        CallCount++;
        Require(worker.IsListening, StatusCode.Unavailable, "the worker is not running");
    }

    // Shard id 0 means all of the worker's shards. Such a request has no epoch to check.
    private void RequireEpoch(ulong shardId, ulong epoch) =>
        Require(shardId == 0 || worker.AcceptsEpoch(shardId, epoch), StatusCode.FailedPrecondition, $"this worker does not know shard {shardId} at epoch {epoch}");

    private SearchResponse RunCachedSearch(SearchRequest request)
    {
        while (expiryQueue.TryPeek(out var oldest) && time.GetElapsedTime(oldest.CachedTimestamp) >= CacheLifetime)
        {
            cache.Remove(expiryQueue.Dequeue().Request);
        }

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

    // Shard id 0 means all of the worker's shards. Shards that cannot be searched are skipped.
    private SearchResponse RunSearch(SearchRequest request)
    {
        var found = new List<(string Id, double Distance)>();
        foreach (var shardId in request.ShardId == 0 ? worker.RunningShards : [request.ShardId])
        {
            try
            {
                found.AddRange(RunSearch(shardId, request));
            }
            catch (RpcException) when (request.ShardId == 0)
            {
                continue;
            }
        }

        var resultCount = request.K > 0 ? request.K : DefaultResultCount;
        var nearest = found.OrderBy(result => result.Distance).Take(resultCount);
        return new SearchResponse { Ids = { nearest.Select(result => result.Id) } };
    }

    // The real worker returns errors from its Raft library and its index unchanged, so gRPC reports them as UNKNOWN.
    private IEnumerable<(string Id, double Distance)> RunSearch(ulong shardId, SearchRequest request)
    {
        var index = worker.FindSearchableVectors(shardId);
        Require(index is not null, worker.Profile.IsSearchOnly ? StatusCode.Unavailable : StatusCode.Unknown, $"shard {shardId} is not ready");
        Require(!request.Linearizable || groups.CanServe(shardId, worker.Id), StatusCode.Unknown, $"the read from shard {shardId} timed out");
        var shard = worker.FindAssignment(shardId)!;
        Require(request.Vector.Count == shard.Dimension, StatusCode.Unknown, $"the query has dimension {request.Vector.Count}, but the index has dimension {shard.Dimension}");
        if (IndexedPercent < 100)
        {
            // A hash selects the indexed vectors, so a worker always misses the same vectors.
            index = [.. index!.Where(vector => (int)(SplitMix.Of(KeyHash.Of(vector.Id) + worker.Id) % 100) < IndexedPercent)];
        }

        var metric = shard.Distance == "dot" && !ComputesDotProducts ? "euclidean" : shard.Distance;
        return VectorSearch.FindNearest(index!, [.. request.Vector], metric, worker.Id);
    }
}
