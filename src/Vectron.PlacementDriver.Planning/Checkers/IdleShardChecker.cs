using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports shards whose repair or drain waits for a write, because their leader reports no applied index. See
/// <see cref="LeaderIndexRule"/>.
/// </summary>
internal sealed class IdleShardChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsNeedWrite;

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.Move is null
        && NeedsNewMember(context.Snapshot, tally.Shard)
        && LeaderIndexRule.FindNeedForWrite(context.Snapshot, tally.Shard, hasTarget: false) is not null;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "needs a write to move";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var collections = shardIds.Select(id => context.Snapshot.Shards[id].Collection).Distinct().ToArray();
        var others = collections.Length > 1
            ? ", and in the others that " + ShellCommand.Of("shards --problems") + " lists"
            : "";
        var advice = $"write once to each shard of collection {QuotedText.Whole(collections[0])}" + others + ". "
            + "Deleting an id that never existed is enough; see 'Idle shards' in docs/reference/scheduling.md";
        var problem = $"{Wording.FormatShards(shardIds, "needs", "need")} one write before a replica can be added: "
            + "a leader that reports no applied index would leave the new replica empty";
        if (!shardIds.Any(id => HasDeadReplica(context.Snapshot, context.Snapshot.Shards[id])))
        {
            return new Violation(Severity.Warning, problem, advice) { Essential = advice.Text };
        }

        advice += ". Do it now: after another failure, the write may be impossible";
        return new Violation(Severity.Error, problem, advice)
        {
            Brief = $"the repair of {CountShards(shardIds)} waits for a write",
            Essential = advice.Text,
        };
    }

    private static bool HasDeadReplica(PlacementSnapshot state, Shard shard) =>
        state.GetReplicas(shard).Any(static replica => replica.IsDead);

    private static bool NeedsNewMember(PlacementSnapshot state, Shard shard) =>
        shard.Replicas.Length < shard.ReplicationFactor
        || HasDeadReplica(state, shard)
        || state.GetReplicas(shard).Any(static replica => replica.Worker is { IsDraining: true });
}
