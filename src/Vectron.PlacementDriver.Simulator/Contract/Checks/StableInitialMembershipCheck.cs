using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that a shard's members do not change before its group has a leader.</summary>
internal sealed class StableInitialMembershipCheck : IContractCheck
{
    private readonly Dictionary<ulong, string> firstSeenMembers = [];

    public string Name => "frozen-until-led";

    public string Rule =>
        "A shard's replicas and initial_members do not change until a leader is reported.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Assignments: { } list })
        {
            yield break;
        }

        if (cluster.FindSender(request) is { IsSearchOnly: true })
        {
            yield break;
        }

        foreach (var item in list.Items)
        {
            if (cluster.Shards.GetValueOrDefault(item.ShardId) is { WasLeaderReported: true })
            {
                continue;
            }

            var currentMembers = DescribeMembers(item);
            if (!firstSeenMembers.TryGetValue(item.ShardId, out var firstMembers))
            {
                firstSeenMembers[item.ShardId] = currentMembers;
            }
            else if (firstMembers != currentMembers)
            {
                yield return $"shard {item.ShardId} changed its members from {firstMembers} to {currentMembers}";
            }
        }
    }

    private static string DescribeMembers(Assignment item)
    {
        var replicaIds = item.Replicas.Order();
        var addresses = item.InitialMembers.Select(member => $"{member.Key}:{member.Value}");
        return $"{string.Join(", ", replicaIds)} at {string.Join(", ", addresses)}";
    }
}
