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
            // A shard may leave the list of a worker that was told of its removal from that shard. This holds even if
            // the driver names the worker as a replica again, as a restored driver does while it is frozen.
            var wasToldOfRemoval = !previous.Replicas.Contains(sender.Id)
                && cluster.Shards.TryGetValue(shardId, out var shard)
                && shard.FormerReplicas.Contains(sender.Id);
            if (wasToldOfRemoval)
            {
                continue;
            }

            // A shard may leave the list because of a split or merge. That case is checked elsewhere: the simulated
            // Raft groups know whether the shard's data is still needed.
            var isListed = list.Items.Any(item => item.ShardId == shardId);
            if (isListed || cluster.ReshapedShardIds.Contains(shardId))
            {
                continue;
            }

            var collection = cluster.FindExistingCollection(previous.Collection);
            var stillExists = collection is not null && collection.ShardIds.Contains(shardId);
            if (stillExists && cluster.Shards[shardId].Replicas.Contains(sender.Id))
            {
                yield return
                    $"shard {shardId} of '{previous.Collection}' is missing from the list, so worker {sender.Id} would delete its data";
            }
        }
    }
}
