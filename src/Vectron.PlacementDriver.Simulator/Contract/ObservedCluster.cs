using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>
/// What a run has learned about the cluster from acknowledged calls. The checks compare new answers with this model.
/// </summary>
internal sealed partial class ObservedCluster
{
    /// <summary>Workers by id.</summary>
    public SortedDictionary<ulong, ObservedWorker> Workers { get; } = [];

    /// <summary>Collections by name, including deleted ones.</summary>
    public SortedDictionary<string, ObservedCollection> Collections { get; } = new(StringComparer.Ordinal);

    /// <summary>Shards by id, including those of deleted collections.</summary>
    public Dictionary<ulong, ObservedShard> Shards { get; } = [];

    /// <summary>Shards of deleted collections.</summary>
    public Dictionary<ulong, Retirement> Retired { get; } = [];

    /// <summary>Shards that took part in a split or merge, whether or not it completed.</summary>
    public HashSet<ulong> Reshaped { get; } = [];

    /// <summary>Whether the driver's state was silently replaced by an older state.</summary>
    public bool WasSilentlyRestored { get; set; }

    /// <summary>Reads a worker id: decimal, without sign, space or leading zero.</summary>
    public static bool TryParseId(string text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id) && id > 0 && text[0] != '0';

    /// <summary>The worker that sent a heartbeat, if it is registered.</summary>
    public ObservedWorker? Sender(HeartbeatRequest heartbeat) =>
        TryParseId(heartbeat.WorkerId, out var id) ? Workers.GetValueOrDefault(id) : null;

    /// <summary>Returns a collection if it certainly exists.</summary>
    public ObservedCollection? Existing(string name) =>
        Collections.GetValueOrDefault(name) is { Deleted: false, Uncertain: false } collection ? collection : null;

    /// <summary>Whether the collection may or may not exist.</summary>
    public bool IsUncertain(string name) => Collections.GetValueOrDefault(name) is { Uncertain: true };

    /// <summary>Announces that a collection is about to be created: from now on it may exist.</summary>
    public void Announce(CreateCollectionRequest request)
    {
        if (Existing(request.Name) is null)
        {
            Collections[request.Name] = new ObservedCollection(request.Name, request.Dimension, request.Distance)
            {
                Uncertain = true,
            };
        }
    }

    /// <summary>
    /// Announces that a collection is about to be deleted. From now on it may be gone, even if the call gets no answer.
    /// </summary>
    public void Announce(DeleteCollectionRequest request)
    {
        if (Existing(request.Name) is { } collection)
        {
            collection.Uncertain = true;
        }
    }

    /// <summary>Adds the information from an answer. Call this after the answer has been checked.</summary>
    public void Learn(Exchange exchange)
    {
        switch (exchange.Request)
        {
            case RegisterWorkerRequest request when exchange.Response is RegisterWorkerResponse response:
                LearnWorker(request, response);
                break;
            case CreateCollectionRequest request:
                LearnCreation(request, exchange);
                break;
            case DeleteCollectionRequest request:
                LearnDeletion(request, exchange);
                break;
            case HeartbeatRequest request when exchange.Response is HeartbeatResponse:
                LearnHeartbeat(request, exchange);
                break;
            case GetCollectionStatusRequest when exchange.Response is GetCollectionStatusResponse response:
                LearnStatus(response);
                break;
            default:
                break;
        }
    }

    private static bool IsUnanswered(Exchange exchange) => exchange.Status is StatusCode.Unavailable
        or StatusCode.Internal or StatusCode.DeadlineExceeded or StatusCode.Cancelled or StatusCode.Unknown;

    private void LearnWorker(RegisterWorkerRequest request, RegisterWorkerResponse response)
    {
        if (!TryParseId(response.WorkerId, out var id))
        {
            return;
        }

        if (Workers.TryGetValue(id, out var known))
        {
            known.GrpcAddress = request.GrpcAddress;
            return;
        }

        Workers[id] = new ObservedWorker(
            id, request.GrpcAddress, request.RaftAddress, request.Capabilities.Contains("search_only"));
    }

    private void LearnCreation(CreateCollectionRequest request, Exchange exchange)
    {
        var exists = exchange.Status == StatusCode.OK
            || (exchange.Status == StatusCode.AlreadyExists && exchange.WasRetried);
        if ((exists || IsUnanswered(exchange)) && Existing(request.Name) is null)
        {
            Collections[request.Name] = new ObservedCollection(request.Name, request.Dimension, request.Distance)
            {
                Uncertain = !exists,
            };
        }
    }

    private void LearnDeletion(DeleteCollectionRequest request, Exchange exchange)
    {
        if (Collections.GetValueOrDefault(request.Name) is not { } collection)
        {
            return;
        }

        var gone = exchange.Status is StatusCode.OK or StatusCode.NotFound;
        foreach (var shard in gone && !collection.Deleted ? collection.ShardIds : [])
        {
            Retired[shard] = new Retirement(Shards[shard].Epoch, ++Retirements);
        }

        collection.Deleted |= gone;
        collection.Uncertain = !gone && (collection.Uncertain || IsUnanswered(exchange));
    }

    private void LearnHeartbeat(HeartbeatRequest request, Exchange exchange)
    {
        if (Sender(request) is not { } worker)
        {
            return;
        }

        worker.LastHeartbeatAt = exchange.At;
        worker.Foreign |= worker.ReportsUnassigned(request)
            || request.ShardProgress.Any(
                progress => Shards.TryGetValue(progress.ShardId, out var shard) && progress.ShardEpoch > shard.Epoch);
        LearnLeaders(request, worker);
        if (exchange.Assignments is { Items.Length: > 0, Problems.Length: 0 } list)
        {
            LearnList(worker, list);
        }
    }

    private void LearnLeaders(HeartbeatRequest request, ObservedWorker worker)
    {
        foreach (var report in request.ShardLeaderInfo)
        {
            if (Shards.TryGetValue(report.ShardId, out var shard)
                && shard.Replicas.Contains(worker.Id)
                && shard.Replicas.Contains(report.LeaderId))
            {
                shard.Led = true;
            }
        }
    }

    private void LearnList(ObservedWorker worker, ReceivedAssignments list)
    {
        worker.LastList.Clear();
        foreach (var item in list.Items)
        {
            worker.LastList[item.ShardId] = item;
            worker.EverAssigned.Add(item.ShardId);
            if (!item.Origins.IsEmpty)
            {
                Reshaped.Add(item.ShardId);
                Reshaped.UnionWith(item.Origins);
            }

            LearnShard(item.ShardId, item.Collection, item.Range, item.Epoch, item.Replicas);
            if (!Retired.ContainsKey(item.ShardId))
            {
                Existing(item.Collection)?.ShardIds.Add(item.ShardId);
            }
        }
    }

    private void LearnStatus(GetCollectionStatusResponse status)
    {
        // Shard ids are never reused, so this is a late answer from before the deletion.
        if (status.Shards.Any(shard => Retired.ContainsKey(shard.ShardId)))
        {
            return;
        }

        foreach (var shard in status.Shards)
        {
            var range = new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd);
            LearnShard(shard.ShardId, status.Name, range, shard.ShardEpoch, shard.Replicas);
            Shards[shard.ShardId].ServedEpoch = Math.Max(Shards[shard.ShardId].ServedEpoch, shard.ShardEpoch);
            Existing(status.Name)?.ShardIds.Add(shard.ShardId);
        }

        if (Existing(status.Name) is { } collection)
        {
            collection.ShardsComplete = true;
        }
    }

    private void LearnShard(ulong id, string collection, KeyRange range, ulong epoch, IEnumerable<ulong> replicas)
    {
        if (!Shards.TryGetValue(id, out var shard))
        {
            Shards[id] = shard = new ObservedShard(id, collection, range);
        }

        if (epoch >= shard.Epoch)
        {
            shard.Epoch = epoch;
            shard.Replicas.Clear();
            shard.Replicas.UnionWith(replicas);
        }
    }
}
