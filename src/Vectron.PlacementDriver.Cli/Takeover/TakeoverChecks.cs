using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>Checks whether a cluster can be imported safely, based on what the old driver reports.</summary>
/// <remarks>
/// If the new driver imported the wrong members for a shard, it would make the shard's Raft group change to match them.
/// So every group must be complete and stable: all members are alive, no move is in progress, and all reports agree.
/// </remarks>
internal sealed class TakeoverChecks
{
    private readonly OldClusterState cluster;
    private readonly int replicationFactor;
    private readonly ImmutableArray<string>.Builder obstacles = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder notes = ImmutableArray.CreateBuilder<string>();
    private readonly SortedDictionary<ulong, WorkerInfo> workers = [];

    // The collections of each worker's replicas. CheckCollections fills this in, and the later steps read it.
    private readonly SortedDictionary<ulong, SortedSet<string>> collectionsByWorker = [];

    private TakeoverChecks(OldClusterState cluster, int replicationFactor)
    {
        this.cluster = cluster;
        this.replicationFactor = replicationFactor;
    }

    /// <summary>Checks a cluster.</summary>
    /// <param name="cluster">The cluster as the old driver reports it.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    /// <returns>The problems that prevent the import, and informational notes.</returns>
    public static (ImmutableArray<string> Obstacles, ImmutableArray<string> Notes) Run(OldClusterState cluster, int replicationFactor)
    {
        var checks = new TakeoverChecks(cluster, replicationFactor);
        checks.CheckWorkers();
        checks.CheckCollections();
        checks.CheckWorkerCollections();
        checks.AddNotes();
        return (checks.obstacles.ToImmutable(), checks.notes.ToImmutable());
    }

    private void CheckWorkers()
    {
        foreach (var worker in cluster.Workers)
        {
            if (ImportRequestBuilder.ParseId(worker.WorkerId) is not { } id)
            {
                AddObstacle($"worker id '{worker.WorkerId}' is not a number from 1 to {ImportRequestBuilder.MaxId}");
            }
            else if (!workers.TryAdd(id, worker))
            {
                AddObstacle($"worker id {id} is listed twice");
            }
        }

        CheckForDuplicates("raft address", cluster.Workers.Select(worker => worker.RaftAddress));
        CheckForDuplicates("gRPC address", cluster.Workers.Select(worker => worker.GrpcAddress));
        CheckForDuplicates("reranker id", cluster.Rerankers.Select(reranker => reranker.RerankerId));
        foreach (var reranker in cluster.Rerankers.Where(reranker => ImportRequestBuilder.ParseId(reranker.RerankerId) is null))
        {
            AddObstacle($"reranker id '{reranker.RerankerId}' is not a number from 1 to {ImportRequestBuilder.MaxId}");
        }
    }

    private void CheckCollections()
    {
        CheckForDuplicates("collection", cluster.CollectionNames);
        CheckForDuplicates("shard id", cluster.Collections.SelectMany(collection => collection.Shards).Select(
            shard => shard.ShardId.ToString(CultureInfo.InvariantCulture)));
        for (var i = 0; i < cluster.Collections.Length; i++)
        {
            var collection = cluster.Collections[i];
            if (collection.Name != cluster.CollectionNames[i])
            {
                AddObstacle($"the driver was asked for collection '{cluster.CollectionNames[i]}' but answered with '{collection.Name}'");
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
        UInt128 expectedStart = 0;
        foreach (var shard in collection.Shards.OrderBy(shard => shard.KeyRangeStart).ThenBy(shard => shard.ShardId))
        {
            if (shard.KeyRangeStart != expectedStart || shard.KeyRangeEnd < shard.KeyRangeStart)
            {
                AddObstacle($"key ranges of collection '{collection.Name}' {(shard.KeyRangeStart < expectedStart ? "overlap" : "leave a gap")}: shard {shard.ShardId} covers {shard.KeyRangeStart} to {shard.KeyRangeEnd}, but should start at {expectedStart}");
                return;
            }

            expectedStart = (UInt128)shard.KeyRangeEnd + 1;
        }

        if (expectedStart != (UInt128)ulong.MaxValue + 1)
        {
            AddObstacle($"key ranges of collection '{collection.Name}' do not cover the key space: no shard has the keys from {expectedStart} onward");
        }
    }

    private void CheckShard(string collection, ShardStatus shard)
    {
        var shardLabel = string.Create(CultureInfo.InvariantCulture, $"shard {shard.ShardId} of '{collection}'");
        if (shard.ShardId == 0 || shard.ShardId > ImportRequestBuilder.MaxId)
        {
            AddObstacle($"{shardLabel} has an id outside the range 1 to {ImportRequestBuilder.MaxId}");
        }

        if (!shard.Ready || shard.LeaderId == 0)
        {
            AddObstacle($"{shardLabel} has no leader: its Raft group may not have started yet");
        }
        else if (!shard.Replicas.Contains(shard.LeaderId))
        {
            AddObstacle($"{shardLabel} is led by worker {shard.LeaderId}, which is not one of its replicas: a move is in progress");
        }

        if (shard.Replicas.Count == 0 || shard.Replicas.Distinct().Count() != shard.Replicas.Count)
        {
            AddObstacle($"{shardLabel} has no replicas, or two on one worker: [{string.Join(", ", shard.Replicas)}]");
        }
        else if (shard.Replicas.Count > replicationFactor)
        {
            AddObstacle($"{shardLabel} has {Plural.Of(shard.Replicas.Count, "replica")} instead of {replicationFactor}, on workers {string.Join(", ", shard.Replicas)}: a move is in progress, or one was never finished");
        }

        foreach (var id in shard.Replicas)
        {
            CheckReplica(shardLabel, collection, id);
        }

        CheckShardAddresses(shardLabel, shard);
    }

    private void CheckReplica(string shardLabel, string collection, ulong workerId)
    {
        if (!workers.TryGetValue(workerId, out var worker))
        {
            AddObstacle($"{shardLabel} has a replica on worker {workerId}, which is not listed");
            return;
        }

        collectionsByWorker.TryAdd(workerId, new SortedSet<string>(StringComparer.Ordinal));
        var isWorkersFirstReplica = collectionsByWorker[workerId].Count == 0;
        if (isWorkersFirstReplica)
        {
            CheckReplicaHolder(worker);
        }

        collectionsByWorker[workerId].Add(collection);
        if (OldClusterState.IsSearchOnly(worker))
        {
            AddObstacle($"{shardLabel} has a replica on worker {workerId}, which only serves searches");
        }
    }

    private void CheckReplicaHolder(WorkerInfo worker)
    {
        if (!worker.Healthy)
        {
            AddObstacle($"worker {worker.WorkerId} holds replicas and is not alive (last heartbeat at {Output.Display.FormatTime(worker.LastHeartbeat * 1000)}): restart it, or have its replicas replaced first");
        }

        if (worker.State == WorkerState.Draining)
        {
            AddObstacle($"worker {worker.WorkerId} is draining and still holds replicas: moves are in progress");
        }
        else if (worker.State == WorkerState.Joining)
        {
            AddObstacle($"worker {worker.WorkerId} holds replicas but is still joining: wait for its heartbeat");
        }
    }

    // For each shard, the old driver lists the addresses of its reachable replicas and of search-only workers.
    private void CheckShardAddresses(string shardLabel, ShardStatus shard)
    {
        if (workers.TryGetValue(shard.LeaderId, out var leader) && shard.LeaderGrpcAddress.Length > 0 && shard.LeaderGrpcAddress != leader.GrpcAddress)
        {
            AddObstacle($"{shardLabel} has its leader at {shard.LeaderGrpcAddress}, but worker {shard.LeaderId} is at {leader.GrpcAddress}");
        }

        if (shard.ReplicaGrpcAddresses.Count == 0)
        {
            return;
        }

        bool IsUnreachable(ulong id) =>
            workers.TryGetValue(id, out var worker) && !shard.ReplicaGrpcAddresses.Contains(worker.GrpcAddress);
        foreach (var id in shard.Replicas.Where(IsUnreachable))
        {
            AddObstacle($"{shardLabel} has a replica on worker {id} that is not reachable");
        }

        foreach (var address in shard.ReplicaGrpcAddresses.Where(address => !IsExpectedAddress(address, shard.Replicas.Contains)))
        {
            AddObstacle($"{shardLabel} is also served at {address}, which is not one of its replicas");
        }
    }

    private bool IsExpectedAddress(string address, Func<ulong, bool> isReplica) => workers
        .Where(worker => worker.Value.GrpcAddress == address)
        .Any(worker => isReplica(worker.Key) || OldClusterState.IsSearchOnly(worker.Value));

    private void CheckWorkerCollections()
    {
        foreach (var (id, worker) in workers.Where(worker => !OldClusterState.IsSearchOnly(worker.Value)))
        {
            var heldCollections = collectionsByWorker.GetValueOrDefault(id) ?? [];

            // Compare only if the old driver lists collections for the worker.
            if (worker.Collections.Count > 0 && !heldCollections.SetEquals(worker.Collections))
            {
                AddObstacle($"the old driver says that worker {id} has collections [{string.Join(", ", worker.Collections.Order(StringComparer.Ordinal))}], but the worker's shards belong to [{string.Join(", ", heldCollections)}]");
            }
        }

        if (cluster.AddressesByCollection is not { } addresses)
        {
            return;
        }

        for (var i = 0; i < addresses.Length; i++)
        {
            var collectionName = cluster.CollectionNames[i];
            bool HoldsReplica(ulong id) => collectionsByWorker.GetValueOrDefault(id)?.Contains(collectionName) == true;
            foreach (var address in addresses[i].Where(address => !IsExpectedAddress(address, HoldsReplica)))
            {
                AddObstacle($"the old driver lists {address} as serving collection '{collectionName}', but the collection has no replica there");
            }
        }
    }

    private void AddNotes()
    {
        foreach (var call in cluster.UnsupportedCalls)
        {
            notes.Add($"the driver does not support {call}, so the check that needs this call was skipped");
        }

        var underReplicatedCount = cluster.Collections.SelectMany(collection => collection.Shards).Count(shard => shard.Replicas.Count < replicationFactor);
        if (underReplicatedCount > 0)
        {
            notes.Add(string.Create(CultureInfo.InvariantCulture, $"shards with fewer than {replicationFactor} replicas: {underReplicatedCount}; the missing replicas are added once repair is resumed"));
        }

        foreach (var (id, worker) in workers.Where(worker => !collectionsByWorker.ContainsKey(worker.Key) && !worker.Value.Healthy))
        {
            notes.Add(string.Create(CultureInfo.InvariantCulture, $"worker {id} at {worker.GrpcAddress} is not alive and holds no replicas; it keeps its id after the import"));
        }
    }

    private void CheckForDuplicates(string label, IEnumerable<string> values)
    {
        foreach (var duplicate in values.GroupBy(value => value, StringComparer.Ordinal).Where(group => group.Skip(1).Any()))
        {
            AddObstacle($"{label} {duplicate.Key} is listed twice");
        }
    }

    private void AddObstacle(FormattableString reason) => obstacles.Add(FormattableString.Invariant(reason));
}
