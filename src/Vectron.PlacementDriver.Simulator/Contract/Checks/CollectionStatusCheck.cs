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
            var problems = CheckReplicas(shard, cluster)
                .Concat(CheckLeader(status.Name, shard, cluster))
                .Concat(CheckDeadWorkers(shard, cluster, exchange.CompletedAt));
            foreach (var problem in problems)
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

        var unknownId = shard.Replicas.FirstOrDefault(id => !cluster.Workers.ContainsKey(id));
        if (unknownId != 0)
        {
            yield return $"has a replica on worker {unknownId}, which never registered";
        }

        // Gateways may send a search to any listed address, so the driver omits members that should not serve searches.
        // The addresses of some replicas may therefore be missing from the list.
        var listedAddresses = shard.ReplicaGrpcAddresses;
        var memberAddresses = shard.Replicas.Select(id => GetGrpcAddress(id, cluster)).ToArray();
        var searchOnlyAddresses = cluster.Workers.Values.Where(worker => worker.IsSearchOnly).Select(worker => worker.GrpcAddress);
        var listsMember = listedAddresses.Any(memberAddresses.Contains);
        var hasDuplicates = listedAddresses.Distinct().Count() != listedAddresses.Count;
        var unexpectedAddresses = listedAddresses.Except(memberAddresses).Except(searchOnlyAddresses);
        if (!listsMember || hasDuplicates || unexpectedAddresses.Any())
        {
            yield return $"has addresses [{string.Join(", ", listedAddresses)}], but its replicas are at [{string.Join(", ", memberAddresses)}]";
        }
    }

    private static IEnumerable<string> CheckLeader(string collection, ShardStatus shard, ObservedCluster cluster)
    {
        // A shard is ready once it has a leader. It may stay unready only if a collection with the same name was
        // deleted, because workers may still run that collection's shards.
        var hasLeader = shard.LeaderId != 0;
        var isReadyTooEarly = shard.Ready && !hasLeader;
        var isUnreadyWithoutReason = !shard.Ready && hasLeader && !cluster.HasDeletedShards(collection);
        if (isReadyTooEarly || isUnreadyWithoutReason)
        {
            yield return $"has ready = {shard.Ready}, but its leader id is {shard.LeaderId}";
        }

        if (hasLeader)
        {
            // The address need not be the leader's own: this check accepts any address that the route lists.
            var address = GetGrpcAddress(shard.LeaderId, cluster);
            if (address != shard.LeaderGrpcAddress && !shard.ReplicaGrpcAddresses.Contains(shard.LeaderGrpcAddress))
            {
                yield return $"has leader {shard.LeaderId} at '{shard.LeaderGrpcAddress}', "
                    + $"but that worker registered '{address}'";
            }
        }
        else if (cluster.Shards.GetValueOrDefault(shard.ShardId) is { WasLeaderReported: true })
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
        if (healthy is null)
        {
            yield break;
        }

        foreach (var dead in listedWorkers.Where(worker => now - worker.LastHeartbeatAt > ObservedWorker.DeadAfter))
        {
            var seconds = (now - dead.LastHeartbeatAt!.Value).TotalSeconds;
            yield return $"lists worker {dead.Id} (silent for {seconds:0} s) although worker {healthy.Id} is healthy";
        }
    }

    private static string GetGrpcAddress(ulong id, ObservedCluster cluster) =>
        cluster.Workers.GetValueOrDefault(id)?.GrpcAddress ?? $"worker {id} never registered";
}
