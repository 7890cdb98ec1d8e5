using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that shards stay in a worker's assignment list.</summary>
internal sealed class AssignmentRetentionCheck : IContractCheck
{
    public string Name => "assignment-kept";

    public string Rule =>
        "A shard stays in a worker's non-empty assignment list while its collection exists and the worker is one of its replicas.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Assignments: { Items.Length: > 0 } list }
            || cluster.FindSender(request) is not { } sender)
        {
            yield break;
        }

        foreach (var (shardId, previous) in sender.LastAssignments)
        {
            // A restored driver shows its old replicas while it is frozen, but a worker that was told of its removal stays removed.
            if (!previous.Replicas.Contains(sender.Id) && cluster.Shards.TryGetValue(shardId, out var shard) && shard.FormerReplicas.Contains(sender.Id))
            {
                continue;
            }

            // A shard may leave the list because of a split or merge. That case is checked elsewhere: the simulated
            // Raft groups know whether the shard's data is still needed.
            if (list.Items.All(item => item.ShardId != shardId)
                && !cluster.ReshapedShardIds.Contains(shardId)
                && cluster.FindExistingCollection(previous.Collection) is { } collection
                && collection.ShardIds.Contains(shardId)
                && cluster.Shards[shardId].Replicas.Contains(sender.Id))
            {
                yield return
                    $"shard {shardId} of '{previous.Collection}' is missing from the list, so worker {sender.Id} would delete its data";
            }
        }
    }
}
