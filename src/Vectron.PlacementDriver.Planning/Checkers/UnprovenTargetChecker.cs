using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports moves that keep their source until a clean scrub proves their new replica.</summary>
internal sealed class UnprovenTargetChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.MovesNeedScrub;

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.Move is { Phase: MovePhase.RemovalDue, HasTarget: true } move
        && CopyRules.AwaitsScrub(context.Snapshot.GetReplica(tally.Shard, move.TargetId));

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"new replica on worker {tally.Shard.Move!.TargetId} needs a scrub");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var collections = shardIds.Select(id => context.Snapshot.Shards[id].Collection).Distinct().ToArray();
        var command = collections is [var only] ? ShellCommand.Of("scrub", only) : ShellCommand.Of("scrub --all");
        var scrub = "run " + command + "; after a clean scrub, the old replica is removed";
        var advice = ScrubAdvice.Adapt(context, shardIds, scrub);
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "keeps its old replica", "keep their old replicas")}, "
                + "because a new one is not known to be complete",
            advice)
        {
            Essential = advice.Text,
        };
    }
}
