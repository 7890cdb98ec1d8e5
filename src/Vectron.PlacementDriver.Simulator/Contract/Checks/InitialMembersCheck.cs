using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the initial members' addresses in the assignment list.</summary>
internal sealed class InitialMembersCheck : IContractCheck
{
    public string Name => "initial-members";

    public string Rule =>
        "initial_members has the Raft address of every replica and lists only registered workers. "
        + "It is empty for search_only workers.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Assignments: { } list })
        {
            yield break;
        }

        var isSearchOnly = cluster.FindSender(request) is { IsSearchOnly: true };
        foreach (var item in list.Items)
        {
            var problems = isSearchOnly ? CheckSearchOnly(item) : CheckReplica(item, cluster);
            foreach (var problem in problems)
            {
                yield return $"shard {item.ShardId} {problem}";
            }
        }
    }

    private static IEnumerable<string> CheckSearchOnly(Assignment item)
    {
        if (item.InitialMembers.Count > 0 || item.ShouldBootstrap)
        {
            yield return "has initial_members or bootstrap for a search_only worker";
        }
    }

    private static IEnumerable<string> CheckReplica(Assignment item, ObservedCluster cluster)
    {
        foreach (var missingId in item.Replicas.Where(id => !item.InitialMembers.ContainsKey(id)))
        {
            yield return $"has no address for replica {missingId}";
        }

        foreach (var (id, address) in item.InitialMembers)
        {
            var registeredAddress = cluster.Workers.GetValueOrDefault(NodeIds.GetWorkerId(id))?.RaftAddress;
            if (registeredAddress != address)
            {
                var registered = registeredAddress ?? "nothing";
                yield return $"has the address {address} for worker {id}, but that worker registered {registered}";
            }
        }
    }
}
