using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the status of a collection.</summary>
internal sealed class CollectionStatusCheck : IContractCheck
{
    public string Name => "collection-status";

    public string Sentence =>
        "A collection's status matches its definition, its replicas are registered workers, and its routes avoid dead workers.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not
            { Request: GetCollectionStatusRequest request, Response: GetCollectionStatusResponse status }
            || cluster.Existing(request.Name) is not { } collection)
        {
            yield break;
        }

        if (status.Name != collection.Name
            || status.Dimension != collection.Dimension
            || status.Distance != collection.Distance)
        {
            yield return $"shows '{status.Name}', dimension {status.Dimension}, distance '{status.Distance}', "
                + $"but it was created as '{collection.Name}', {collection.Dimension}, '{collection.Distance}'";
        }

        if (status.Shards.Count == 0)
        {
            yield return "shows no shards";
        }

        foreach (var shard in status.Shards)
        {
            foreach (var problem in CheckReplicas(shard, cluster).Concat(CheckLeader(shard, cluster)).Concat(CheckDeadWorkers(shard, cluster, exchange.At)))
            {
                yield return $"shard {shard.ShardId} {problem}";
            }
        }
    }

    private static IEnumerable<string> CheckReplicas(ShardStatus shard, ObservedCluster cluster)
    {
        if (shard.Replicas.Count == 0 || shard.Replicas.Distinct().Count() != shard.Replicas.Count)
        {
            yield return $"has replicas [{string.Join(", ", shard.Replicas)}]";
        }

        if (shard.Replicas.FirstOrDefault(id => !cluster.Workers.ContainsKey(id)) is > 0 and var unknown)
        {
            yield return $"has a replica on worker {unknown}, which never registered";
        }

        // Gateways may send a search to any listed address, so the driver omits members that should not serve searches.
        // The addresses can therefore be a subset of the replicas.
        var listed = shard.ReplicaGrpcAddresses;
        var members = shard.Replicas.Select(id => AddressOf(id, cluster)).ToArray();
        var searchOnlyAddresses = cluster.Workers.Values.Where(worker => worker.SearchOnly).Select(worker => worker.GrpcAddress);
        if (!listed.Any(members.Contains) || listed.Distinct().Count() != listed.Count || listed.Except(members).Except(searchOnlyAddresses).Any())
        {
            yield return $"has addresses [{string.Join(", ", listed)}], but its replicas are at [{string.Join(", ", members)}]";
        }
    }

    private static IEnumerable<string> CheckLeader(ShardStatus shard, ObservedCluster cluster)
    {
        if (shard.Ready != (shard.LeaderId != 0))
        {
            yield return $"is ready={shard.Ready} with leader {shard.LeaderId}";
        }

        if (shard.LeaderId != 0 && AddressOf(shard.LeaderId, cluster) is var address
            && address != shard.LeaderGrpcAddress
            && !shard.ReplicaGrpcAddresses.Contains(shard.LeaderGrpcAddress))
        {
            yield return $"has leader {shard.LeaderId} at '{shard.LeaderGrpcAddress}', but that worker registered '{address}'";
        }

        if (shard.LeaderId == 0 && cluster.Shards.GetValueOrDefault(shard.ShardId) is { Led: true })
        {
            yield return "has no leader although one was reported";
        }
    }

    // A dead worker must not be listed next to a healthy worker, because a gateway tries only the one address it picks.
    private static IEnumerable<string> CheckDeadWorkers(ShardStatus shard, ObservedCluster cluster, TimeSpan now)
    {
        var listed = cluster.Workers.Values
            .Where(worker => shard.ReplicaGrpcAddresses.Contains(worker.GrpcAddress) || shard.LeaderGrpcAddress == worker.GrpcAddress)
            .ToArray();
        var healthy = Array.Find(listed, worker => !worker.SearchOnly && now - worker.LastHeartbeatAt < ObservedWorker.AliveWithin);
        return listed.Where(worker => healthy is not null && now - worker.LastHeartbeatAt > ObservedWorker.DeadAfter)
            .Select(dead => $"lists worker {dead.Id} (silent for {(now - dead.LastHeartbeatAt!.Value).TotalSeconds:0} s) although worker {healthy!.Id} is healthy");
    }

    private static string AddressOf(ulong id, ObservedCluster cluster) =>
        cluster.Workers.GetValueOrDefault(id)?.GrpcAddress ?? $"worker {id} never registered";
}
