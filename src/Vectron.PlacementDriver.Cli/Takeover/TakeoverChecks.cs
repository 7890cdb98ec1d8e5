using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>Checks whether a cluster can be imported safely, based on what its driver reports.</summary>
/// <remarks>
/// If the new driver imported the wrong members for a shard, it would make the shard's Raft group change to match them.
/// So every group must be complete and stable: all members are alive, no move is in progress, and all reports agree.
/// </remarks>
internal sealed class TakeoverChecks
{
    private readonly FormerCluster cluster;
    private readonly int replicationFactor;
    private readonly ImmutableArray<string>.Builder obstacles = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder notes = ImmutableArray.CreateBuilder<string>();
    private readonly SortedDictionary<ulong, WorkerInfo> workers = [];
    private readonly SortedDictionary<ulong, SortedSet<string>> collectionsByWorker = [];

    private TakeoverChecks(FormerCluster cluster, int replicationFactor)
    {
        this.cluster = cluster;
        this.replicationFactor = replicationFactor;
    }

    /// <summary>Checks a cluster.</summary>
    /// <param name="cluster">The cluster as the old driver reports it.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    /// <returns>The problems that prevent the import, and informational notes.</returns>
    public static (ImmutableArray<string> Obstacles, ImmutableArray<string> Notes) Run(FormerCluster cluster, int replicationFactor)
    {
        var checks = new TakeoverChecks(cluster, replicationFactor);
        checks.CheckWorkers();
        checks.CheckCollections();
        checks.CompareWorkers();
        checks.AddNotes();
        return (checks.obstacles.ToImmutable(), checks.notes.ToImmutable());
    }

    private void CheckWorkers()
    {
        foreach (var worker in cluster.Workers)
        {
            if (ImportParts.IdOf(worker.WorkerId) is not { } id)
            {
                Refuse($"worker id '{worker.WorkerId}' is not a number from 1 to {ImportParts.HighestId}");
            }
            else if (!workers.TryAdd(id, worker))
            {
                Refuse($"worker id {id} is listed twice");
            }
        }

        RefuseDuplicates("raft address", cluster.Workers.Select(worker => worker.RaftAddress));
        RefuseDuplicates("gRPC address", cluster.Workers.Select(worker => worker.GrpcAddress));
        RefuseDuplicates("reranker id", cluster.Rerankers.Select(reranker => reranker.RerankerId));
        foreach (var reranker in cluster.Rerankers.Where(reranker => ImportParts.IdOf(reranker.RerankerId) is null))
        {
            Refuse($"reranker id '{reranker.RerankerId}' is not a number from 1 to {ImportParts.HighestId}");
        }
    }

    private void CheckCollections()
    {
        RefuseDuplicates("collection", cluster.Names);
        RefuseDuplicates("shard id", cluster.Collections.SelectMany(collection => collection.Shards).Select(
            shard => shard.ShardId.ToString(CultureInfo.InvariantCulture)));
        for (var i = 0; i < cluster.Collections.Length; i++)
        {
            var collection = cluster.Collections[i];
            if (collection.Name != cluster.Names[i])
            {
                Refuse($"the driver was asked for collection '{cluster.Names[i]}' but answered with '{collection.Name}'");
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
                Refuse($"key ranges of collection '{collection.Name}' {(shard.KeyRangeStart < expectedStart ? "overlap" : "leave a gap")}: shard {shard.ShardId} covers {shard.KeyRangeStart} to {shard.KeyRangeEnd}, but should start at {expectedStart}");
                return;
            }

            expectedStart = (UInt128)shard.KeyRangeEnd + 1;
        }

        if (expectedStart != (UInt128)ulong.MaxValue + 1)
        {
            Refuse($"key ranges of collection '{collection.Name}' do not cover the key space: they end at {expectedStart}");
        }
    }

    private void CheckShard(string collection, ShardStatus shard)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"shard {shard.ShardId} of '{collection}'");
        if (shard.ShardId == 0 || shard.ShardId > ImportParts.HighestId)
        {
            Refuse($"{name} has an id outside the range 1 to {ImportParts.HighestId}");
        }

        if (!shard.Ready || shard.LeaderId == 0)
        {
            Refuse($"{name} has no leader: its Raft group may not have started yet");
        }
        else if (!shard.Replicas.Contains(shard.LeaderId))
        {
            Refuse($"{name} is led by worker {shard.LeaderId}, which is not one of its replicas: a move is in progress");
        }

        if (shard.Replicas.Count == 0 || shard.Replicas.Distinct().Count() != shard.Replicas.Count)
        {
            Refuse($"{name} has no replicas, or two on one worker: [{string.Join(", ", shard.Replicas)}]");
        }
        else if (shard.Replicas.Count > replicationFactor)
        {
            Refuse($"{name} has {shard.Replicas.Count} replicas instead of {replicationFactor}, on workers {string.Join(", ", shard.Replicas)}: a move is in progress, or one was never finished");
        }

        foreach (var id in shard.Replicas)
        {
            CheckReplica(name, collection, id);
        }

        CompareAddresses(name, shard);
    }

    private void CheckReplica(string name, string collection, ulong id)
    {
        if (!workers.TryGetValue(id, out var worker))
        {
            Refuse($"{name} has a replica on worker {id}, which is not listed");
            return;
        }

        collectionsByWorker.TryAdd(id, new SortedSet<string>(StringComparer.Ordinal));
        if (collectionsByWorker[id].Count == 0)
        {
            CheckReplicaHolder(worker);
        }

        collectionsByWorker[id].Add(collection);
        if (FormerCluster.IsSearchOnly(worker))
        {
            Refuse($"{name} has a replica on worker {id}, which only serves searches");
        }
    }

    private void CheckReplicaHolder(WorkerInfo worker)
    {
        if (!worker.Healthy)
        {
            Refuse($"worker {worker.WorkerId} holds replicas and is not alive (last heartbeat at {Output.Sheet.Time(worker.LastHeartbeat * 1000)}): restart it, or have its replicas replaced first");
        }

        if (worker.State == WorkerState.Draining)
        {
            Refuse($"worker {worker.WorkerId} is draining and still holds replicas: moves are in progress");
        }
        else if (worker.State == WorkerState.Joining)
        {
            Refuse($"worker {worker.WorkerId} holds replicas but is still joining: wait for its heartbeat");
        }
    }

    // For each shard, the old driver lists the addresses of its reachable replicas and of search-only workers.
    private void CompareAddresses(string name, ShardStatus shard)
    {
        if (workers.TryGetValue(shard.LeaderId, out var leader) && shard.LeaderGrpcAddress.Length > 0 && shard.LeaderGrpcAddress != leader.GrpcAddress)
        {
            Refuse($"{name} has its leader at {shard.LeaderGrpcAddress}, but worker {shard.LeaderId} is at {leader.GrpcAddress}");
        }

        if (shard.ReplicaGrpcAddresses.Count == 0)
        {
            return;
        }

        foreach (var id in shard.Replicas.Where(id => workers.TryGetValue(id, out var worker) && !shard.ReplicaGrpcAddresses.Contains(worker.GrpcAddress)))
        {
            Refuse($"{name} has a replica on worker {id} that is not reachable");
        }

        foreach (var address in shard.ReplicaGrpcAddresses.Where(address => !IsExpected(address, shard.Replicas.Contains)))
        {
            Refuse($"{name} is also served at {address}, which is not one of its replicas");
        }
    }

    private bool IsExpected(string address, Func<ulong, bool> isReplica) => workers.Any(worker =>
        worker.Value.GrpcAddress == address && (isReplica(worker.Key) || FormerCluster.IsSearchOnly(worker.Value)));

    private void CompareWorkers()
    {
        foreach (var (id, worker) in workers.Where(worker => !FormerCluster.IsSearchOnly(worker.Value)))
        {
            var heldCollections = collectionsByWorker.GetValueOrDefault(id) ?? [];
            if (worker.Collections.Count > 0 && !heldCollections.SetEquals(worker.Collections))
            {
                Refuse($"the old driver says that worker {id} has collections [{string.Join(", ", worker.Collections.Order(StringComparer.Ordinal))}], but the worker's shards belong to [{string.Join(", ", heldCollections)}]");
            }
        }

        for (var i = 0; i < cluster.Addresses?.Length; i++)
        {
            var name = cluster.Names[i];
            foreach (var address in cluster.Addresses.Value[i].Where(address => !IsExpected(address, id => collectionsByWorker.GetValueOrDefault(id)?.Contains(name) == true)))
            {
                Refuse($"the old driver lists {address} as serving collection '{name}', but the collection has no replica there");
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
            notes.Add(string.Create(CultureInfo.InvariantCulture, $"{underReplicatedCount} shards have fewer than {replicationFactor} replicas: the missing replicas are added once repair is resumed"));
        }

        foreach (var (id, worker) in workers.Where(worker => !collectionsByWorker.ContainsKey(worker.Key) && !worker.Value.Healthy))
        {
            notes.Add(string.Create(CultureInfo.InvariantCulture, $"worker {id} at {worker.RaftAddress} is not alive and holds no replicas; it keeps its id after the import"));
        }
    }

    private void RefuseDuplicates(string label, IEnumerable<string> values)
    {
        foreach (var repeated in values.GroupBy(value => value, StringComparer.Ordinal).Where(group => group.Skip(1).Any()))
        {
            Refuse($"{label} {repeated.Key} is listed twice");
        }
    }

    private void Refuse(FormattableString reason) => obstacles.Add(FormattableString.Invariant(reason));
}
