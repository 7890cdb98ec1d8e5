using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>
/// What a run has learned about the cluster from acknowledged calls. The checks compare new responses with this model.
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
    public Dictionary<ulong, ShardDeletion> DeletedShards { get; } = [];

    /// <summary>Whether a collection of this name was deleted. Workers may run its shards for a while.</summary>
    public bool HasDeletedShards(string collection) => DeletedShards.Keys.Any(id => Shards.GetValueOrDefault(id)?.Collection == collection);

    /// <summary>Shards that took part in a split or merge, whether or not it completed.</summary>
    public HashSet<ulong> ReshapedShardIds { get; } = [];

    /// <summary>Whether the driver's state was replaced by an older copy without the driver's knowledge.</summary>
    public bool WasSilentlyRestored { get; set; }

    /// <summary>Parses a worker id, which is a decimal number without a sign, spaces or leading zeros.</summary>
    public static bool TryParseId(string text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id) && id > 0 && text[0] != '0';

    /// <summary>The worker that sent a heartbeat, if it is registered.</summary>
    public ObservedWorker? FindSender(HeartbeatRequest heartbeat) =>
        TryParseId(heartbeat.WorkerId, out var id) ? Workers.GetValueOrDefault(id) : null;

    /// <summary>Returns the collection if it is known to exist; otherwise null.</summary>
    public ObservedCollection? FindExistingCollection(string name) =>
        Collections.GetValueOrDefault(name) is { IsDeleted: false, IsUncertain: false } collection ? collection : null;

    /// <summary>Returns true if the run cannot tell whether the collection exists.</summary>
    public bool IsUncertain(string name) => Collections.GetValueOrDefault(name) is { IsUncertain: true };

    /// <summary>Announces that a collection is about to be created: from now on it may exist.</summary>
    public void Announce(CreateCollectionRequest request)
    {
        if (FindExistingCollection(request.Name) is null)
        {
            Collections[request.Name] = new ObservedCollection(request.Name, request.Dimension, request.Distance)
            {
                IsUncertain = true,
            };
        }
    }

    /// <summary>
    /// Announces that a collection is about to be deleted. From now on it may be gone, even if the call gets no response.
    /// </summary>
    public void Announce(DeleteCollectionRequest request)
    {
        if (FindExistingCollection(request.Name) is { } collection)
        {
            collection.IsUncertain = true;
        }
    }

    /// <summary>Records the information in a response. Call this after the response has been checked.</summary>
    public void Record(Exchange exchange)
    {
        switch (exchange.Request)
        {
            case RegisterWorkerRequest request when exchange.Response is RegisterWorkerResponse response:
                RecordRegistration(request, response);
                break;
            case CreateCollectionRequest request:
                RecordCreation(request, exchange);
                break;
            case DeleteCollectionRequest request:
                RecordDeletion(request, exchange);
                break;
            case HeartbeatRequest request when exchange.Response is HeartbeatResponse:
                RecordHeartbeat(request, exchange);
                break;
            case GetCollectionStatusRequest when exchange.Response is GetCollectionStatusResponse response:
                RecordStatus(response);
                break;
            default:
                break;
        }
    }

    /// <summary>Whether a write that failed with this status may have been carried out.</summary>
    public static bool IsOutcomeUnknown(StatusCode status) => status is StatusCode.Unavailable
        or StatusCode.Internal or StatusCode.DeadlineExceeded or StatusCode.Cancelled or StatusCode.Unknown;

    private void RecordRegistration(RegisterWorkerRequest request, RegisterWorkerResponse response)
    {
        if (!TryParseId(response.WorkerId, out var id))
        {
            return;
        }

        if (Workers.TryGetValue(id, out var knownWorker))
        {
            knownWorker.GrpcAddress = request.GrpcAddress;
            return;
        }

        Workers[id] = new ObservedWorker(
            id, request.GrpcAddress, request.RaftAddress, request.Capabilities.Contains("search_only"));
    }

    private void RecordCreation(CreateCollectionRequest request, Exchange exchange)
    {
        var wasCreatedByEarlierAttempt = exchange.Status == StatusCode.AlreadyExists && exchange.WasRetried;
        var exists = exchange.Status == StatusCode.OK || wasCreatedByEarlierAttempt;
        var mayExist = exists || IsOutcomeUnknown(exchange.Status);
        if (mayExist && FindExistingCollection(request.Name) is null)
        {
            Collections[request.Name] = new ObservedCollection(request.Name, request.Dimension, request.Distance)
            {
                IsUncertain = !exists,
            };
        }
    }

    private void RecordDeletion(DeleteCollectionRequest request, Exchange exchange)
    {
        if (Collections.GetValueOrDefault(request.Name) is not { } collection)
        {
            return;
        }

        var isDeleted = exchange.Status is StatusCode.OK or StatusCode.NotFound;
        if (!isDeleted)
        {
            collection.IsUncertain |= IsOutcomeUnknown(exchange.Status);
            return;
        }

        if (!collection.IsDeleted)
        {
            foreach (var shard in collection.ShardIds)
            {
                DeletedShards[shard] = new ShardDeletion(Shards[shard].Epoch, ++DeletionCount);
            }
        }

        collection.IsDeleted = true;
        collection.IsUncertain = false;
    }

    private void RecordHeartbeat(HeartbeatRequest request, Exchange exchange)
    {
        if (FindSender(request) is not { } worker)
        {
            return;
        }

        worker.LastHeartbeatAt = exchange.CompletedAt;

        // A shard that this driver never assigned, or an epoch that it never showed, must come from another driver.
        worker.HasForeignState |= worker.ReportsUnassignedShard(request)
            || request.ShardProgress.Any(
                progress => Shards.TryGetValue(progress.ShardId, out var shard) && progress.ShardEpoch > shard.Epoch);
        RecordLeaders(request, worker);
        if (exchange.Assignments is { Items.Length: > 0, Problems.Length: 0 } list)
        {
            RecordAssignments(worker, list);
        }
    }

    private void RecordLeaders(HeartbeatRequest request, ObservedWorker worker)
    {
        foreach (var report in request.ShardLeaderInfo)
        {
            if (Shards.TryGetValue(report.ShardId, out var shard)
                && shard.Replicas.Contains(worker.Id)
                && shard.Replicas.Contains(report.LeaderId))
            {
                shard.WasLeaderReported = true;
            }
        }
    }

    private void RecordAssignments(ObservedWorker worker, ReceivedAssignments list)
    {
        worker.LastAssignments.Clear();
        foreach (var item in list.Items)
        {
            worker.LastAssignments[item.ShardId] = item;
            worker.EverAssignedShardIds.Add(item.ShardId);
            if (!item.Origins.IsEmpty)
            {
                ReshapedShardIds.Add(item.ShardId);
                ReshapedShardIds.UnionWith(item.Origins);
            }

            RecordShard(item.ShardId, item.Collection, item.Range, item.Epoch, item.Replicas);
            if (!DeletedShards.ContainsKey(item.ShardId))
            {
                FindExistingCollection(item.Collection)?.ShardIds.Add(item.ShardId);
            }
        }
    }

    private void RecordStatus(GetCollectionStatusResponse status)
    {
        // Ignore a response that lists a deleted shard. Shard ids are never reused, so such a response must have been
        // created before the deletion.
        if (status.Shards.Any(shard => DeletedShards.ContainsKey(shard.ShardId)))
        {
            return;
        }

        foreach (var shard in status.Shards)
        {
            var range = new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd);
            RecordShard(shard.ShardId, status.Name, range, shard.ShardEpoch, shard.Replicas);
            Shards[shard.ShardId].HighestStatusEpoch = Math.Max(Shards[shard.ShardId].HighestStatusEpoch, shard.ShardEpoch);
            FindExistingCollection(status.Name)?.ShardIds.Add(shard.ShardId);
        }

        if (FindExistingCollection(status.Name) is { } collection)
        {
            collection.IsShardListComplete = true;
        }
    }

    private void RecordShard(ulong id, string collection, KeyRange range, ulong epoch, IEnumerable<ulong> replicas)
    {
        if (!Shards.TryGetValue(id, out var shard))
        {
            Shards[id] = shard = new ObservedShard(id, collection, range);
        }

        if (epoch >= shard.Epoch)
        {
            shard.Epoch = epoch;
            shard.FormerReplicas.UnionWith(shard.Replicas.Except(replicas));
            shard.Replicas.Clear();
            shard.Replicas.UnionWith(replicas);
        }
    }
}
