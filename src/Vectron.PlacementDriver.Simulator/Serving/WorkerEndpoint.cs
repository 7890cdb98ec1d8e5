using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>
/// Answers <c>Search</c> and <c>GetVector</c> for a simulated worker, with the same status codes as the real worker.
/// </summary>
/// <param name="worker">The worker.</param>
/// <param name="gate">The lock that protects the worker.</param>
/// <param name="groups">Its shard groups.</param>
/// <param name="time">The clock for expiring cached results.</param>
internal sealed class WorkerEndpoint(SimulatedWorker worker, Lock gate, ShardGroups groups, TimeProvider time) : WorkerService.WorkerServiceBase
{
    private const int DefaultK = 10;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<SearchRequest, SearchResponse> cache = [];
    private readonly Queue<(SearchRequest Request, long At)> cachedAt = [];

    /// <summary>The number of calls received.</summary>
    public int Calls { get; private set; }

    public override Task<SearchResponse> Search(SearchRequest request, ServerCallContext context)
    {
        lock (gate)
        {
            Accept();
            Require(request.Vector.Count > 0, StatusCode.InvalidArgument, "the query has no components");
            RequireEpoch(request.ShardId, request.ShardEpoch);
            Require(!(request.Linearizable && worker.Profile.IsSearchOnly), StatusCode.FailedPrecondition, "a search-only worker cannot search linearizably");
            return Task.FromResult(request.Linearizable ? Find(request) : FindCached(request));
        }
    }

    public override Task<GetVectorResponse> GetVector(GetVectorRequest request, ServerCallContext context)
    {
        lock (gate)
        {
            var shardId = request.ShardId;
            Accept();
            Require(!worker.Profile.IsSearchOnly, StatusCode.FailedPrecondition, "a search-only worker cannot get a vector");
            RequireEpoch(shardId, request.ShardEpoch);
            Require(worker.AssignmentOf(shardId) is not null && groups.LeaderSeenBy(shardId, worker.Id) != 0, StatusCode.Unavailable, $"shard {shardId} is not ready");
            Require(groups.CanServe(shardId, worker.Id), StatusCode.Internal, $"the read from shard {shardId} timed out");
            var found = groups.Find(shardId, worker.Id, KeyHash.Of(request.Id))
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

    // A stopped worker keeps its port, so that no other program can take it. Calls to the stopped worker return
    // UNAVAILABLE, like a refused connection.
    private void Accept()
    {
        Calls++;
        Require(worker.IsListening, StatusCode.Unavailable, "the worker is not running");
    }

    private void RequireEpoch(ulong shardId, ulong epoch) =>
        Require(shardId == 0 || worker.Accepts(shardId, epoch), StatusCode.FailedPrecondition, $"this worker does not know shard {shardId} at epoch {epoch}");

    private SearchResponse FindCached(SearchRequest request)
    {
        while (cachedAt.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) >= CacheLifetime)
        {
            cache.Remove(cachedAt.Dequeue().Request);
        }

        if (!cache.TryGetValue(request, out var response) && (response = Find(request)).Ids.Count > 0)
        {
            cache[request] = response;
            cachedAt.Enqueue((request, time.GetTimestamp()));
        }

        return response;
    }

    // Shard id 0 means all of the worker's shards. Shards that cannot be searched are skipped.
    private SearchResponse Find(SearchRequest request)
    {
        var found = new List<(string Id, double Distance)>();
        foreach (var shardId in request.ShardId == 0 ? worker.RunningShards : [request.ShardId])
        {
            try
            {
                found.AddRange(Find(shardId, request));
            }
            catch (RpcException) when (request.ShardId == 0)
            {
                continue;
            }
        }

        return new SearchResponse { Ids = { found.OrderBy(result => result.Distance).Take(request.K > 0 ? request.K : DefaultK).Select(result => result.Id) } };
    }

    // The real worker returns errors from its Raft library and its index unchanged, so gRPC reports them as UNKNOWN.
    private IEnumerable<(string Id, double Distance)> Find(ulong shardId, SearchRequest request)
    {
        var index = worker.IndexOf(shardId);
        Require(index is not null, worker.Profile.IsSearchOnly ? StatusCode.Unavailable : StatusCode.Unknown, $"shard {shardId} is not ready");
        Require(!request.Linearizable || groups.CanServe(shardId, worker.Id), StatusCode.Unknown, $"the read from shard {shardId} timed out");
        var shard = worker.AssignmentOf(shardId)!;
        Require(request.Vector.Count == shard.Dimension, StatusCode.Unknown, $"the query has {request.Vector.Count} components, but the index has {shard.Dimension}");
        return VectorSearch.Find(index!, [.. request.Vector], shard.Distance, worker.Id);
    }
}
