using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports shards that would lose their majority if one more replica failed.</summary>
internal sealed class AtRiskChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsAtRisk;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        var hasSeveralMembers = tally.Majority > 1;

        // A shard that should have one replica has two while it moves. It was never meant to survive a failure.
        var isMovingItsOnlyReplica = tally.Shard is { ReplicationFactor: 1, Replicas.Length: 2, Move: not null };
        return hasSeveralMembers && !isMovingItsOnlyReplica && tally.LiveCount == tally.Majority;
    }

    // Shard listings do not mention this violation.
    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => null;

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var risk = $"{(shardIds.Count == 1 ? "loses its" : "lose their")} majority if one more worker fails";
        return new Violation(Severity.Error, $"{Wording.FormatShards(shardIds)} {risk}", GetAdvice(context, shardIds))
        {
            Brief = $"{CountShards(shardIds)} {risk}",
            Essential = "stop no other worker",
        };
    }

    private static AdviceText GetAdvice(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        if (shardIds.All(id => context.Snapshot.Shards[id].ReplicationFactor == 2))
        {
            return context.Advice.PrependRemedyIfUnmovable(
                shardIds,
                "run " + ReplicaAdvice.SetPlacement + " to raise the replication factor to 3: "
                    + "a shard with two replicas needs both for a majority");
        }

        var isFrozen = context.Snapshot.Freeze is not null;
        if (isFrozen && shardIds.Any(id => RestartedWorkers.HoldReplica(context.Snapshot, context.Snapshot.Shards[id])))
        {
            return $"stop no other worker; {RestartedWorkers.Advice}";
        }

        return new MissingMembers(context.Snapshot, shardIds).AdviseWithBareMajority();
    }
}
