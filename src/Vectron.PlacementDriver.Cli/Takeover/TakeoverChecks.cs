using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>Checks whether a cluster can be imported safely, based on what the old driver reports.</summary>
/// <remarks>
/// If the new driver imported the wrong members for a shard, it would make the shard's Raft group change to match them.
/// So all members of every group must be alive, and all reports must agree.
/// </remarks>
internal sealed class TakeoverChecks
{
    private readonly OldClusterState cluster;
    private readonly ImmutableArray<string>.Builder obstacles = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder notes = ImmutableArray.CreateBuilder<string>();

    // The workers that have a valid id. CheckWorkers fills this in, and the later steps read it.
    private readonly SortedDictionary<ulong, WorkerInfo> workers = [];

    // The collections of each worker's replicas. A worker without replicas has no entry.
    private readonly SortedDictionary<ulong, SortedSet<string>> collectionsByWorker;

    private readonly HashSet<ulong> checkedReplicaHolders = [];

    private TakeoverChecks(OldClusterState cluster)
    {
        this.cluster = cluster;
        collectionsByWorker = GroupCollectionsByWorker(cluster);
    }

    private IEnumerable<ShardStatus> AllShards => cluster.Collections.SelectMany(collection => collection.Shards);

    /// <summary>Checks a cluster.</summary>
    /// <param name="cluster">The cluster as the old driver reports it.</param>
    /// <param name="replicationFactor">The operator's factor for all collections; null to go by their shards.</param>
    /// <returns>The problems that prevent the import, and informational notes.</returns>
    public static (ImmutableArray<string> Obstacles, ImmutableArray<string> Notes) Run(
        OldClusterState cluster, int? replicationFactor)
    {
        var checks = new TakeoverChecks(cluster);
        checks.CheckWorkers();
        checks.CheckRerankers();
        checks.CheckCollections();
        checks.CheckWorkerCollections();
        checks.CheckCollectionAddresses();
        checks.AddNotes();

        var counts = new ReplicaCountCheck(cluster, replicationFactor);
        return ([.. counts.FindObstacles(), .. checks.obstacles], [.. checks.notes, .. counts.GetNotes()]);
    }

    private static SortedDictionary<ulong, SortedSet<string>> GroupCollectionsByWorker(OldClusterState cluster)
    {
        var namesByWorker = new SortedDictionary<ulong, SortedSet<string>>();
        foreach (var collection in cluster.Collections)
        {
            foreach (var workerId in collection.Shards.SelectMany(shard => shard.Replicas))
            {
                if (!namesByWorker.TryGetValue(workerId, out var names))
                {
                    names = new SortedSet<string>(StringComparer.Ordinal);
                    namesByWorker[workerId] = names;
                }

                names.Add(collection.Name);
            }
        }

        return namesByWorker;
    }

    private void CheckWorkers()
    {
        foreach (var worker in cluster.Workers)
        {
            if (ImportRequestBuilder.ParseId(worker.WorkerId) is not { } id)
            {
                obstacles.Add($"worker id '{worker.WorkerId}' is not a number from 1 to {ImportRequestBuilder.MaxId}");
            }
            else if (!workers.TryAdd(id, worker))
            {
                obstacles.Add($"worker id {id} is listed twice");
            }
        }

        CheckForDuplicates("raft address", cluster.Workers.Select(worker => worker.RaftAddress));
        CheckForDuplicates("gRPC address", cluster.Workers.Select(worker => worker.GrpcAddress));
    }

    private void CheckRerankers()
    {
        var ids = cluster.Rerankers.Select(reranker => reranker.RerankerId).ToArray();
        CheckForDuplicates("reranker id", ids);
        foreach (var invalidId in ids.Where(id => ImportRequestBuilder.ParseId(id) is null))
        {
            obstacles.Add($"reranker id '{invalidId}' is not a number from 1 to {ImportRequestBuilder.MaxId}");
        }
    }

    private void CheckCollections()
    {
        CheckForDuplicates("collection", cluster.CollectionNames);
        CheckForDuplicates("shard id", AllShards.Select(shard => shard.ShardId.ToString(CultureInfo.InvariantCulture)));
        foreach (var (requestedName, collection) in cluster.CollectionNames.Zip(cluster.Collections))
        {
            if (collection.Name != requestedName)
            {
                obstacles.Add(
                    $"the driver was asked for collection '{requestedName}' but answered with '{collection.Name}'");
            }

            CheckRanges(collection);
            foreach (var shard in collection.Shards.OrderBy(shard => shard.ShardId))
            {
                CheckShard(collection.Name, shard);
            }
        }
    }

    private void CheckRanges(GetCollectionStatusResponse collection)
    {
        // Ranges include their end, so the start after the last range needs more than 64 bits.
        UInt128 expectedStart = 0;
        foreach (var shard in collection.Shards.OrderBy(shard => shard.KeyRangeStart).ThenBy(shard => shard.ShardId))
        {
            var isReversed = shard.KeyRangeEnd < shard.KeyRangeStart;
            if (shard.KeyRangeStart != expectedStart || isReversed)
            {
                var fault = shard.KeyRangeStart < expectedStart ? "overlap" : "leave a gap";
                obstacles.Add($"key ranges of collection '{collection.Name}' {fault}: shard {shard.ShardId} covers "
                    + $"{shard.KeyRangeStart} to {shard.KeyRangeEnd}, but should start at {expectedStart}");
                return;
            }

            expectedStart = (UInt128)shard.KeyRangeEnd + 1;
        }

        var coversLastKey = expectedStart > ulong.MaxValue;
        if (!coversLastKey)
        {
            obstacles.Add($"key ranges of collection '{collection.Name}' do not cover the key space: "
                + $"no shard has the keys from {expectedStart} onward");
        }
    }

    private void CheckShard(string collection, ShardStatus shard)
    {
        var shardLabel = string.Create(CultureInfo.InvariantCulture, $"shard {shard.ShardId} of '{collection}'");
        if (shard.ShardId == 0 || shard.ShardId > ImportRequestBuilder.MaxId)
        {
            obstacles.Add($"{shardLabel} has an id outside the range 1 to {ImportRequestBuilder.MaxId}");
        }

        CheckLeader(shardLabel, shard);
        CheckReplicaList(shardLabel, shard);
        foreach (var id in shard.Replicas)
        {
            CheckReplica(shardLabel, id);
        }

        CheckLeaderAddress(shardLabel, shard);
        CheckReplicaAddresses(shardLabel, shard);
    }

    private void CheckLeader(string shardLabel, ShardStatus shard)
    {
        var hasLeader = shard.Ready && shard.LeaderId != 0;
        if (!hasLeader)
        {
            obstacles.Add($"{shardLabel} has no leader: its Raft group may not have started yet");
        }
        else if (!shard.Replicas.Contains(shard.LeaderId))
        {
            obstacles.Add($"{shardLabel} is led by worker {shard.LeaderId}, which is not one of its replicas: "
                + "a move is in progress");
        }
    }

    private void CheckReplicaList(string shardLabel, ShardStatus shard)
    {
        var replicas = shard.Replicas;
        var hasDuplicate = replicas.Distinct().Count() != replicas.Count;
        if (replicas.Count == 0 || hasDuplicate)
        {
            obstacles.Add($"{shardLabel} has no replicas, or two on one worker: [{string.Join(", ", replicas)}]");
        }
    }

    private void CheckReplica(string shardLabel, ulong workerId)
    {
        if (!workers.TryGetValue(workerId, out var worker))
        {
            obstacles.Add($"{shardLabel} has a replica on worker {workerId}, which is not listed");
            return;
        }

        // A worker's own problems are reported once, not for each of its replicas.
        var isWorkersFirstReplica = checkedReplicaHolders.Add(workerId);
        if (isWorkersFirstReplica)
        {
            CheckReplicaHolder(worker);
        }
    }

    private void CheckReplicaHolder(WorkerInfo worker)
    {
        if (!worker.Healthy)
        {
            var lastHeartbeat = Output.Display.FormatTime(worker.LastHeartbeat * TimeSpan.MillisecondsPerSecond);
            obstacles.Add($"worker {worker.WorkerId} holds replicas and is not alive "
                + $"(last heartbeat at {lastHeartbeat}): restart it, or have its replicas replaced first");
        }

        if (worker.State == WorkerState.Draining)
        {
            obstacles.Add($"worker {worker.WorkerId} is draining and still holds replicas: moves are in progress");
        }
        else if (worker.State == WorkerState.Joining)
        {
            obstacles.Add($"worker {worker.WorkerId} holds replicas but is still joining: wait for its heartbeat");
        }
    }

    private void CheckLeaderAddress(string shardLabel, ShardStatus shard)
    {
        if (!workers.TryGetValue(shard.LeaderId, out var leader))
        {
            return;
        }

        var isAddressReported = shard.LeaderGrpcAddress.Length > 0;
        if (isAddressReported && shard.LeaderGrpcAddress != leader.GrpcAddress)
        {
            obstacles.Add($"{shardLabel} has its leader at {shard.LeaderGrpcAddress}, "
                + $"but worker {shard.LeaderId} is at {leader.GrpcAddress}");
        }
    }

    // For each shard, the old driver lists the addresses of its reachable replicas and of search-only workers.
    private void CheckReplicaAddresses(string shardLabel, ShardStatus shard)
    {
        var listedAddresses = shard.ReplicaGrpcAddresses;
        var areAddressesReported = listedAddresses.Count > 0;
        if (!areAddressesReported)
        {
            return;
        }

        foreach (var id in shard.Replicas.Where(workers.ContainsKey))
        {
            if (!listedAddresses.Contains(workers[id].GrpcAddress))
            {
                obstacles.Add($"{shardLabel} has a replica on worker {id} that is not reachable");
            }
        }

        foreach (var address in listedAddresses)
        {
            if (!IsReplicaOrSearchOnly(address, holdsReplica: shard.Replicas.Contains))
            {
                obstacles.Add($"{shardLabel} is also served at {address}, which is not one of its replicas");
            }
        }
    }

    private bool IsReplicaOrSearchOnly(string address, Func<ulong, bool> holdsReplica)
    {
        foreach (var (id, worker) in workers.Where(entry => entry.Value.GrpcAddress == address))
        {
            if (holdsReplica(id) || OldClusterState.IsSearchOnly(worker))
            {
                return true;
            }
        }

        return false;
    }

    private void CheckWorkerCollections()
    {
        foreach (var (id, worker) in workers)
        {
            if (OldClusterState.IsSearchOnly(worker))
            {
                continue;
            }

            var heldCollections = collectionsByWorker.GetValueOrDefault(id) ?? [];
            var areCollectionsReported = worker.Collections.Count > 0;
            if (areCollectionsReported && !heldCollections.SetEquals(worker.Collections))
            {
                var reportedNames = string.Join(", ", worker.Collections.Order(StringComparer.Ordinal));
                var heldNames = string.Join(", ", heldCollections);
                obstacles.Add($"the old driver says that worker {id} has collections [{reportedNames}], "
                    + $"but the worker's shards belong to [{heldNames}]");
            }
        }
    }

    private void CheckCollectionAddresses()
    {
        if (cluster.AddressesByCollection is not { } addressesByCollection)
        {
            return;
        }

        foreach (var (collection, addresses) in cluster.CollectionNames.Zip(addressesByCollection))
        {
            foreach (var address in addresses)
            {
                if (!IsReplicaOrSearchOnly(address, id => HoldsReplica(id, collection)))
                {
                    obstacles.Add($"the old driver lists {address} as serving collection '{collection}', "
                        + "but the collection has no replica there");
                }
            }
        }
    }

    private bool HoldsReplica(ulong workerId, string collection) =>
        collectionsByWorker.TryGetValue(workerId, out var heldCollections) && heldCollections.Contains(collection);

    private void AddNotes()
    {
        notes.AddRange(ImportedDistance.GetNotes(cluster));
        foreach (var call in cluster.UnsupportedCalls)
        {
            notes.Add($"the driver does not support {call}, so the check that needs this call was skipped");
        }

        foreach (var (id, worker) in workers)
        {
            var holdsReplicas = collectionsByWorker.ContainsKey(id);
            if (!holdsReplicas && !worker.Healthy)
            {
                notes.Add($"worker {id} at {worker.GrpcAddress} is not alive and holds no replicas; "
                    + "it keeps its id after the import");
            }
        }
    }

    private void CheckForDuplicates(string label, IEnumerable<string> values)
    {
        foreach (var (value, count) in values.CountBy(value => value, StringComparer.Ordinal))
        {
            if (count > 1)
            {
                obstacles.Add($"{label} {value} is listed twice");
            }
        }
    }
}
