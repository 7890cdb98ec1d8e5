namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the replicas in the assignment list.</summary>
internal sealed class AssignmentReplicasCheck : IContractCheck
{
    public string Name => "assignment-replicas";

    public string Rule => "The replicas of a listed shard are distinct, registered workers.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.AssignedShards)
        {
            var hasDuplicates = item.WorkerIds.Distinct().Count() != item.Replicas.Length;
            if (item.Replicas.IsEmpty || hasDuplicates)
            {
                var replicas = string.Join(", ", item.Replicas);
                yield return $"shard {item.ShardId} has no replicas or duplicate replicas: [{replicas}]";
            }

            foreach (var unknownId in item.WorkerIds.Where(id => !cluster.Workers.ContainsKey(id)))
            {
                yield return $"shard {item.ShardId} has a replica on worker {unknownId}, which never registered";
            }
        }
    }
}
