using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;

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

    /// <summary>
    /// A counter that grows whenever shards are added to <see cref="DeletedShards"/>. It numbers the deletions, so that
    /// a check can tell whether a call was sent before or after a deletion.
    /// </summary>
    public int DeletionCount { get; private set; }

    /// <summary>Shards that took part in a split or merge, whether or not it completed.</summary>
    public HashSet<ulong> ReshapedShardIds { get; } = [];

    /// <summary>Parses a worker id: a positive decimal number without a sign, spaces or leading zeros.</summary>
    public static bool TryParseId(string text, out ulong id)
    {
        var isNumber = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id);
        return isNumber && !text.StartsWith('0');
    }

    /// <summary>The worker that sent a heartbeat, if it is registered.</summary>
    public ObservedWorker? FindSender(HeartbeatRequest heartbeat) =>
        TryParseId(heartbeat.WorkerId, out var id) ? Workers.GetValueOrDefault(id) : null;

    /// <summary>Returns the collection if it certainly exists; null if it is unknown, deleted or uncertain.</summary>
    public ObservedCollection? FindCertainCollection(string name) =>
        Collections.GetValueOrDefault(name) is { IsDeleted: false, IsUncertain: false } collection ? collection : null;

    /// <summary>Returns true if the run cannot tell whether the collection exists.</summary>
    public bool IsUncertain(string name) => Collections.GetValueOrDefault(name) is { IsUncertain: true };

    /// <summary>Records that a collection is about to be created: from now on it may exist.</summary>
    public void ExpectCreation(CreateCollectionRequest request)
    {
        if (FindCertainCollection(request.Name) is null)
        {
            Collections[request.Name] = new ObservedCollection(request.Name, request.Dimension, request.Distance)
            {
                IsUncertain = true,
            };
        }
    }

    /// <summary>
    /// Records that a collection is about to be deleted. From now on it may be gone, even if the call gets no response.
    /// </summary>
    public void ExpectDeletion(DeleteCollectionRequest request)
    {
        if (FindCertainCollection(request.Name) is { } collection)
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

        if (!Workers.TryGetValue(id, out var worker))
        {
            var isSearchOnly = request.Capabilities.Contains("search_only");
            worker = new ObservedWorker(id, request.GrpcAddress, request.RaftAddress, isSearchOnly);
            Workers[id] = worker;
        }

        worker.GrpcAddress = request.GrpcAddress;
        worker.Rejoins = request.Capabilities.Contains("rejoin") && request.Capabilities.Contains("full_snapshots");
    }

    private void RecordCreation(CreateCollectionRequest request, Exchange exchange)
    {
        var wasCreatedByEarlierAttempt = exchange.Status == StatusCode.AlreadyExists && exchange.WasRetried;
        var exists = exchange.Status == StatusCode.OK || wasCreatedByEarlierAttempt;
        var mayExist = exists || IsOutcomeUnknown(exchange.Status);

        // This also replaces the uncertain entry that ExpectCreation made.
        if (mayExist && FindCertainCollection(request.Name) is null)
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

        if (IsOutcomeUnknown(exchange.Status))
        {
            collection.IsUncertain = true;
            return;
        }

        var isGone = exchange.Status is StatusCode.OK or StatusCode.NotFound;
        if (!isGone)
        {
            return;
        }

        var isFirstConfirmation = !collection.IsDeleted;
        if (isFirstConfirmation)
        {
            foreach (var shardId in collection.ShardIds)
            {
                var epochBeforeDeletion = Shards[shardId].Epoch;
                DeletionCount++;
                DeletedShards[shardId] = new ShardDeletion(epochBeforeDeletion, SequenceNumber: DeletionCount);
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
        if (worker.ReportsUnassignedShard(request) || ReportsUnseenEpoch(request))
        {
            worker.HasForeignState = true;
        }

        RecordLeaders(request, worker);
        if (exchange.Assignments is { Items.Length: > 0, Problems.Length: 0 } list)
        {
            RecordAssignments(worker, list);
        }
    }

    private bool ReportsUnseenEpoch(HeartbeatRequest request)
    {
        foreach (var progress in request.ShardProgress)
        {
            if (Shards.TryGetValue(progress.ShardId, out var shard) && progress.ShardEpoch > shard.Epoch)
            {
                return true;
            }
        }

        return false;
    }

    private void RecordLeaders(HeartbeatRequest request, ObservedWorker worker)
    {
        foreach (var report in request.ShardLeaderInfo)
        {
            if (!Shards.TryGetValue(report.ShardId, out var shard))
            {
                continue;
            }

            var isFromReplica = shard.Replicas.Contains(worker.Id);
            if (isFromReplica && shard.Replicas.Contains(NodeIds.GetWorkerId(report.LeaderId)))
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

            RecordShard(item.ShardId, item.Collection, item.Range, item.Epoch, item.WorkerIds);
            if (!DeletedShards.ContainsKey(item.ShardId))
            {
                FindCertainCollection(item.Collection)?.ShardIds.Add(item.ShardId);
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

        var collection = FindCertainCollection(status.Name);
        foreach (var shard in status.Shards)
        {
            var range = new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd);
            RecordShard(shard.ShardId, status.Name, range, shard.ShardEpoch, shard.Replicas);
            var observedShard = Shards[shard.ShardId];
            observedShard.HighestStatusEpoch = Math.Max(observedShard.HighestStatusEpoch, shard.ShardEpoch);
            collection?.ShardIds.Add(shard.ShardId);
        }

        if (collection is not null)
        {
            collection.IsShardListComplete = true;
        }
    }

    private void RecordShard(ulong id, string collection, KeyRange range, ulong epoch, IEnumerable<ulong> replicas)
    {
        if (!Shards.TryGetValue(id, out var shard))
        {
            shard = new ObservedShard(id, collection, range);
            Shards[id] = shard;
        }

        if (epoch >= shard.Epoch)
        {
            shard.Epoch = epoch;
            var removedReplicas = shard.Replicas.Except(replicas);
            shard.FormerReplicas.UnionWith(removedReplicas);
            shard.Replicas.Clear();
            shard.Replicas.UnionWith(replicas);
        }
    }
}
