using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>Collects the shards that an operator's change will leave less resilient, by kind of weakness.</summary>
internal sealed class WeakShards
{
    /// <summary>
    /// Whether the change creates the shards. The warnings then name no ids, because a forecast cannot know them.
    /// </summary>
    public bool AreNew { get; init; }

    public List<Shard> WithFewReplicas { get; } = [];

    public List<Shard> VulnerableToZoneLoss { get; } = [];

    public List<Shard> MoreColocated { get; } = [];

    public List<Shard> WithoutSpare { get; } = [];

    /// <summary>Returns one warning for each kind of weakness that occurs.</summary>
    public IEnumerable<string> Describe(ReplicaAdvice advice)
    {
        if (WithFewReplicas.Count > 0)
        {
            var example = PickExample(WithFewReplicas);
            yield return Warn(WithFewReplicas, $"will have only {Plural.Of(example.Replicas.Length, "replica")}");
        }

        if (VulnerableToZoneLoss.Count > 0)
        {
            yield return Warn(
                VulnerableToZoneLoss, "will have so many replicas in one zone that losing that zone would stop writes");
        }

        if (MoreColocated.Count > 0)
        {
            yield return Warn(MoreColocated, "will have more replicas in one zone, rack or host than now");
        }

        if (WithoutSpare.Count > 0)
        {
            var example = PickExample(WithoutSpare);
            yield return Warn(WithoutSpare, $"will have {advice.DescribeNoSpare([example.Id])}");
        }
    }

    private static Shard PickExample(List<Shard> shards) => shards.MinBy(shard => shard.Id)!;

    private string Warn(List<Shard> shards, string effect)
    {
        var sortedIds = shards.Select(shard => shard.Id).Order().ToArray();
        var subject = AreNew ? Plural.Of(shards.Count, "new shard") : Wording.FormatShards(sortedIds);
        return Wording.ToSentence($"{subject} {effect}");
    }
}
