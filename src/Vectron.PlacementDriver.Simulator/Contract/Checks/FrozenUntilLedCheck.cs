using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that a shard's members do not change before its group has a leader.</summary>
internal sealed class FrozenUntilLedCheck : IContractCheck
{
    private readonly Dictionary<ulong, string> firstMembers = [];

    public string Name => "frozen-until-led";

    public string Sentence =>
        "A shard's replicas and initial_members do not change until a leader is reported.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: HeartbeatRequest request, Assignments: { } list }
            || cluster.Sender(request) is { SearchOnly: true })
        {
            yield break;
        }

        foreach (var item in list.Items)
        {
            if (cluster.Shards.GetValueOrDefault(item.ShardId) is { Led: true })
            {
                continue;
            }

            var currentMembers = string.Join(", ", item.Replicas.Order()) + " at "
                + string.Join(", ", item.InitialMembers.Select(member => $"{member.Key}:{member.Value}"));
            if (firstMembers.TryAdd(item.ShardId, currentMembers))
            {
                continue;
            }

            if (firstMembers[item.ShardId] != currentMembers)
            {
                yield return $"shard {item.ShardId} changed its members from {firstMembers[item.ShardId]} to {currentMembers}";
            }
        }
    }
}
