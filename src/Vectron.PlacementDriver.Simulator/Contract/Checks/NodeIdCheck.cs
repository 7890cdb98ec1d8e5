using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the node ids in the assignment list.</summary>
internal sealed class NodeIdCheck : IContractCheck
{
    private readonly Dictionary<(ulong WorkerId, ulong ShardId), ulong> highestNodeIds = [];

    public string Name => "node-ids";

    public string Rule =>
        "Only a worker with rejoin gets a node_id, and never to bootstrap. That id has the worker's id as its lower "
        + "half, agrees with replicas, and never goes backwards. The lists of search_only workers have worker ids.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Request is not HeartbeatRequest request || cluster.FindSender(request) is not { } sender)
        {
            yield break;
        }

        foreach (var item in exchange.AssignedShards)
        {
            if ((FindFormProblem(item, sender) ?? FindStepBack(item, sender, cluster)) is { } problem)
            {
                yield return $"shard {item.ShardId} of worker {sender.Id} {problem}";
            }
        }
    }

    private static string? FindFormProblem(Assignment item, ObservedWorker worker)
    {
        if (worker.IsSearchOnly && !item.Replicas.SequenceEqual(item.WorkerIds))
        {
            return "has node ids in replicas, but the worker is search_only";
        }

        var nodeId = item.NodeId ?? worker.Id;
        if (item.Replicas.Any(id => id != nodeId && NodeIds.GetWorkerId(id) == worker.Id))
        {
            return $"must run as {nodeId}, but has the replicas [{string.Join(", ", item.Replicas)}]";
        }

        if (item.NodeId is null)
        {
            return null;
        }

        if (nodeId == worker.Id || NodeIds.GetWorkerId(nodeId) != worker.Id)
        {
            return $"has the node_id {nodeId}, which is no new id of that worker";
        }

        if (!worker.Rejoins)
        {
            return "has a node_id, but the worker does not announce rejoin and full_snapshots";
        }

        return item.ShouldBootstrap ? "has a node_id and bootstrap = true" : null;
    }

    private string? FindStepBack(Assignment item, ObservedWorker worker, ObservedCluster cluster)
    {
        var nodeId = item.NodeId ?? worker.Id;
        var highest = highestNodeIds.GetValueOrDefault((worker.Id, item.ShardId), worker.Id);
        if (nodeId > highest)
        {
            highestNodeIds[(worker.Id, item.ShardId)] = nodeId;
        }

        // An older state cannot know the ids that were given after it was saved. A freeze learns only those of members.
        var mayBeUnknown = cluster.MayLackNodeIds || (cluster.WasRestored && !item.Replicas.Contains(nodeId));
        return nodeId < highest && !mayBeUnknown ? $"must run as {nodeId}, after {highest}" : null;
    }
}
