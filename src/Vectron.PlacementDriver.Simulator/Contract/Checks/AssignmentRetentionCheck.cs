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
        if (exchange is not { Request: HeartbeatRequest request, Assignments: { Items.Length: > 0 } list })
        {
            yield break;
        }

        if (cluster.FindSender(request) is not { } sender)
        {
            yield break;
        }

        foreach (var (shardId, lastAssignment) in sender.LastAssignments)
        {
            if (WasToldOfRemoval(sender, lastAssignment, cluster))
            {
                continue;
            }

            var isListed = list.Items.Any(item => item.ShardId == shardId);
            if (!isListed && cluster.ShouldStayListed(lastAssignment, sender))
            {
                yield return $"shard {shardId} of '{lastAssignment.Collection}' is missing from the list, "
                    + $"so worker {sender.Id} would delete its data";
            }
        }
    }

    // A shard may leave the list of a worker that was told of its removal. This holds even if the driver names the
    // worker as a replica again, as a restored driver does while it is frozen.
    private static bool WasToldOfRemoval(ObservedWorker worker, Assignment lastAssignment, ObservedCluster cluster)
    {
        var wasNamedAsReplica = lastAssignment.WorkerIds.Contains(worker.Id);
        if (wasNamedAsReplica && !cluster.WasRestored)
        {
            return false;
        }

        // A move's target is not named as a replica either. Only a former replica has been removed.
        return cluster.Shards.TryGetValue(lastAssignment.ShardId, out var shard)
            && shard.FormerReplicas.Contains(worker.Id);
    }
}
