using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the status of a collection.</summary>
internal sealed class CollectionStatusCheck : IContractCheck
{
    public string Name => "collection-status";

    public string Rule =>
        "A collection's status matches its definition, its replicas are registered workers, and its routes avoid dead workers.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not
            { Request: GetCollectionStatusRequest request, Response: GetCollectionStatusResponse status }
            || cluster.FindExistingCollection(request.Name) is not { } collection)
        {
            yield break;
        }

        if (status.Name != collection.Name
            || status.Dimension != collection.Dimension
            || status.Distance != collection.Distance)
        {
            yield return $"the status shows '{status.Name}', dimension {status.Dimension}, distance '{status.Distance}', "
                + $"but the collection was created as '{collection.Name}', dimension {collection.Dimension}, distance '{collection.Distance}'";
        }

        if (status.Shards.Count == 0)
        {
            yield return "the status shows no shards";
        }

        foreach (var shard in status.Shards)
        {
            foreach (var problem in CheckReplicas(shard, cluster).Concat(CheckLeader(status.Name, shard, cluster)).Concat(CheckDeadWorkers(shard, cluster, exchange.CompletedAt)))
            {
                yield return $"shard {shard.ShardId} {problem}";
            }
        }
    }

    private static IEnumerable<string> CheckReplicas(ShardStatus shard, ObservedCluster cluster)
    {
        if (shard.Replicas.Count == 0 || shard.Replicas.Distinct().Count() != shard.Replicas.Count)
        {
            yield return $"has no replicas or duplicate replicas: [{string.Join(", ", shard.Replicas)}]";
        }

        if (shard.Replicas.FirstOrDefault(id => !cluster.Workers.ContainsKey(id)) is > 0 and var unknownId)
        {
            yield return $"has a replica on worker {unknownId}, which never registered";
        }

        // Gateways may send a search to any listed address, so the driver omits members that should not serve searches.
        // The addresses of some replicas may therefore be missing from the list.
        var listedAddresses = shard.ReplicaGrpcAddresses;
        var memberAddresses = shard.Replicas.Select(id => GetGrpcAddress(id, cluster)).ToArray();
        var searchOnlyAddresses = cluster.Workers.Values.Where(worker => worker.IsSearchOnly).Select(worker => worker.GrpcAddress);
        if (!listedAddresses.Any(memberAddresses.Contains) || listedAddresses.Distinct().Count() != listedAddresses.Count || listedAddresses.Except(memberAddresses).Except(searchOnlyAddresses).Any())
        {
            yield return $"has addresses [{string.Join(", ", listedAddresses)}], but its replicas are at [{string.Join(", ", memberAddresses)}]";
        }
    }

    private static IEnumerable<string> CheckLeader(string collection, ShardStatus shard, ObservedCluster cluster)
    {
        if (shard.Ready ? shard.LeaderId == 0 : shard.LeaderId != 0 && !cluster.HasDeletedShards(collection))
        {
            yield return $"has ready = {shard.Ready}, but its leader id is {shard.LeaderId}";
        }

        if (shard.LeaderId != 0 && GetGrpcAddress(shard.LeaderId, cluster) is var address
            && address != shard.LeaderGrpcAddress
            && !shard.ReplicaGrpcAddresses.Contains(shard.LeaderGrpcAddress))
        {
            yield return $"has leader {shard.LeaderId} at '{shard.LeaderGrpcAddress}', but that worker registered '{address}'";
        }

        if (shard.LeaderId == 0 && cluster.Shards.GetValueOrDefault(shard.ShardId) is { WasLeaderReported: true })
        {
            yield return "has no leader although one was reported";
        }
    }

    // A dead worker must not be listed if a healthy worker is listed, because a gateway tries only one address.
    private static IEnumerable<string> CheckDeadWorkers(ShardStatus shard, ObservedCluster cluster, TimeSpan now)
    {
        var listedWorkers = cluster.Workers.Values
            .Where(worker => shard.ReplicaGrpcAddresses.Contains(worker.GrpcAddress) || shard.LeaderGrpcAddress == worker.GrpcAddress)
            .ToArray();
        var healthy = Array.Find(listedWorkers, worker => !worker.IsSearchOnly && now - worker.LastHeartbeatAt < ObservedWorker.AliveWithin);
        return listedWorkers.Where(worker => healthy is not null && now - worker.LastHeartbeatAt > ObservedWorker.DeadAfter)
            .Select(dead => $"lists worker {dead.Id} (silent for {(now - dead.LastHeartbeatAt!.Value).TotalSeconds:0} s) although worker {healthy!.Id} is healthy");
    }

    private static string GetGrpcAddress(ulong id, ObservedCluster cluster) =>
        cluster.Workers.GetValueOrDefault(id)?.GrpcAddress ?? $"worker {id} never registered";
}
