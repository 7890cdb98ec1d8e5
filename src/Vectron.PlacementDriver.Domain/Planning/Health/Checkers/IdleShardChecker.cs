using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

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
        var others = collections.Length > 1 ? ", and in the others that 'vectron-pd shards --problems' lists" : "";
        var advice = $"write once to each shard of collection {QuotedText.Of(collections[0])}{others}. "
            + "Deleting an id that never existed is enough; see 'Idle shards' in docs/placement.md";
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "needs", "need")} one write before a replica can be added: "
                + "a leader that reports no applied index would leave the new replica empty",
            advice)
        {
            Essential = advice,
        };
    }

    private static bool NeedsNewMember(PlacementSnapshot state, Shard shard) =>
        shard.Replicas.Length < shard.ReplicationFactor
        || state.GetReplicas(shard).Any(static replica => replica.Worker is { IsDraining: true } || replica.IsDead);
}
