using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks the status of a collection.</summary>
internal sealed class CollectionStatusCheck : IContractCheck
{
    public string Name => "collection-status";

    public string Rule =>
        "A collection's status matches its definition, its replicas are registered workers, and its routes avoid dead workers.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not
            { Request: GetCollectionStatusRequest request, Response: GetCollectionStatusResponse status })
        {
            yield break;
        }

        if (cluster.FindCertainCollection(request.Name) is not { } collection)
        {
            yield break;
        }

        if (status.Name != collection.Name
            || status.Dimension != collection.Dimension
            || status.Distance != collection.Distance)
        {
            yield return $"the status shows '{status.Name}', "
                + $"dimension {status.Dimension}, distance '{status.Distance}', "
                + $"but the collection was created as '{collection.Name}', "
                + $"dimension {collection.Dimension}, distance '{collection.Distance}'";
        }

        if (status.Shards.Count == 0)
        {
            yield return "the status shows no shards";
        }

        foreach (var shard in status.Shards)
        {
            var problems = CheckReplicas(shard, cluster)
                .Concat(CheckAddresses(shard, cluster))
                .Concat(CheckReadiness(status.Name, shard, cluster))
                .Concat(CheckLeader(shard, cluster))
                .Concat(CheckDeadWorkers(shard, cluster, exchange.CompletedAt));
            foreach (var problem in problems)
            {
                yield return $"shard {shard.ShardId} {problem}";
            }
        }
    }

    private static IEnumerable<string> CheckReplicas(ShardStatus shard, ObservedCluster cluster)
    {
        var hasDuplicates = shard.Replicas.Distinct().Count() != shard.Replicas.Count;
        if (shard.Replicas.Count == 0 || hasDuplicates)
        {
            yield return $"has no replicas or duplicate replicas: [{string.Join(", ", shard.Replicas)}]";
        }

        var unknownId = shard.Replicas.FirstOrDefault(id => !cluster.Workers.ContainsKey(id));
        var hasUnknownWorker = unknownId != 0;
        if (hasUnknownWorker)
        {
            yield return $"has a replica on worker {unknownId}, which never registered";
        }
    }

    private static IEnumerable<string> CheckAddresses(ShardStatus shard, ObservedCluster cluster)
    {
        // Gateways may send a search to any listed address, so the driver omits members that should not serve searches.
        // The addresses of some replicas may therefore be missing from the list.
        var listedAddresses = shard.ReplicaGrpcAddresses;
        var memberAddresses = shard.Replicas.Select(id => GetAddressOrPlaceholder(id, cluster)).ToArray();
        var searchOnlyWorkers = cluster.Workers.Values.Where(worker => worker.IsSearchOnly);
        var searchOnlyAddresses = searchOnlyWorkers.Select(worker => worker.GrpcAddress);

        var listsAnyMember = listedAddresses.Any(memberAddresses.Contains);
        var hasDuplicates = listedAddresses.Distinct().Count() != listedAddresses.Count;
        var unexpectedAddresses = listedAddresses.Except(memberAddresses).Except(searchOnlyAddresses);
        if (!listsAnyMember || hasDuplicates || unexpectedAddresses.Any())
        {
            yield return $"has addresses [{string.Join(", ", listedAddresses)}], "
                + $"but its replicas are at [{string.Join(", ", memberAddresses)}]";
        }
    }

    private static IEnumerable<string> CheckReadiness(string collection, ShardStatus shard, ObservedCluster cluster)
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
    }

    private static IEnumerable<string> CheckLeader(ShardStatus shard, ObservedCluster cluster)
    {
        var hasLeader = shard.LeaderId != 0;
        if (!hasLeader)
        {
            if (cluster.Shards.GetValueOrDefault(shard.ShardId) is { WasLeaderReported: true })
            {
                yield return "has no leader although one was reported";
            }

            yield break;
        }

        // The route may give any of its listed addresses in place of the leader's own address.
        if (shard.ReplicaGrpcAddresses.Contains(shard.LeaderGrpcAddress))
        {
            yield break;
        }

        var registeredAddress = GetAddressOrPlaceholder(shard.LeaderId, cluster);
        if (shard.LeaderGrpcAddress != registeredAddress)
        {
            yield return $"has leader {shard.LeaderId} at '{shard.LeaderGrpcAddress}', "
                + $"but that worker registered '{registeredAddress}'";
        }
    }

    // A dead worker must not be listed if a healthy worker is listed, because a gateway tries only one address.
    private static IEnumerable<string> CheckDeadWorkers(ShardStatus shard, ObservedCluster cluster, TimeSpan now)
    {
        var listedWorkers = cluster.Workers.Values.Where(worker => IsListed(worker, shard)).ToArray();
        var healthy = Array.Find(listedWorkers, worker => !worker.IsSearchOnly && HasRecentHeartbeat(worker, now));
        if (healthy is null)
        {
            yield break;
        }

        foreach (var worker in listedWorkers)
        {
            if (worker.LastHeartbeatAt is not { } lastHeartbeat)
            {
                continue;
            }

            var silence = now - lastHeartbeat;
            if (silence > ObservedWorker.DeadAfter)
            {
                yield return $"lists worker {worker.Id} (silent for {silence.TotalSeconds:0} s) "
                    + $"although worker {healthy.Id} is healthy";
            }
        }
    }

    private static bool IsListed(ObservedWorker worker, ShardStatus shard) =>
        shard.ReplicaGrpcAddresses.Contains(worker.GrpcAddress) || shard.LeaderGrpcAddress == worker.GrpcAddress;

    private static bool HasRecentHeartbeat(ObservedWorker worker, TimeSpan now) =>
        worker.LastHeartbeatAt is { } lastHeartbeat && now - lastHeartbeat < ObservedWorker.AliveWithin;

    private static string GetAddressOrPlaceholder(ulong id, ObservedCluster cluster) =>
        cluster.Workers.GetValueOrDefault(id)?.GrpcAddress ?? $"worker {id} never registered";
}
