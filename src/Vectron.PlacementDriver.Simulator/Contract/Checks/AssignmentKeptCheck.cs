using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that shards stay in a worker's list.</summary>
internal sealed class AssignmentKeptCheck : IContractCheck
{
    public string Name => "assignment-kept";

    public string Sentence =>
        "A shard stays in a worker's non-empty list while its collection exists and the worker is one of its replicas.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Assignments: { Items.Length: > 0 } list }
            || cluster.Sender(request) is not { } sender)
        {
            yield break;
        }

        foreach (var (shardId, before) in sender.LastList)
        {
            // A shard may leave the list because of a split or merge. In that case the simulated groups check whether
            // its data is still needed.
            if (list.Items.All(item => item.ShardId != shardId)
                && !cluster.Reshaped.Contains(shardId)
                && cluster.Existing(before.Collection) is { } collection
                && collection.ShardIds.Contains(shardId)
                && cluster.Shards[shardId].Replicas.Contains(sender.Id))
            {
                yield return
                    $"shard {shardId} of '{before.Collection}' is missing from the list, so worker {sender.Id} would delete its data";
            }
        }
    }
}
