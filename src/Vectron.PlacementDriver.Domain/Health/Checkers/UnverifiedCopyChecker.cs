using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports replicas that might lack vectors. The new replica of a move is expected to be unverified for a while.</summary>
internal sealed class UnverifiedCopyChecker : ShardChecker
{
    public override string Name => "copies";

    public override bool Degrades => true;

    public override bool BlocksMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => tally is { Unverified: > 0, Shard: { Bootstrapped: true, Move: null } };

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"unverified copy on {Wording.Workers(FindUnverifiedWorkers(snapshot, tally.Shard))}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var first = context.Snapshot.Shards[shardIds[0]];
        var worker = FindUnverifiedWorkers(context.Snapshot, first)[0];
        return new Violation(
            Severity.Warning,
            $"{Wording.Shards(shardIds, "has", "have")} an unverified replica that might lack vectors"
                + (shardIds.Count == 1 ? Sentence.Of($" on worker {worker}") : Sentence.Of($", such as shard {first.Id} on worker {worker}")),
            Sentence.Of($"check it with vectron-pd scrub {QuotedText.Of(first.Collection)}, then run vectron-pd worker confirm {worker}"));
    }

    private static ulong[] FindUnverifiedWorkers(PlacementSnapshot snapshot, Shard shard) =>
        [.. shard.Replicas.Where(id => HealthOf.Copy(snapshot, shard, id) == CopyHealth.Unverified)];
}
