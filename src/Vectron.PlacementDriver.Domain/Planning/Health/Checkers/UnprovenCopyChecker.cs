using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Reports copies that are probably complete, but not proven. They serve requests, but no other copy is given up for them.
/// </summary>
internal sealed class UnprovenCopyChecker : ShardChecker
{
    public override string Name => "copies-unproven";

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => tally is { UnprovenCount: > 0, Shard: { Bootstrapped: true, Move: null } };

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"unproven copy on {Wording.FormatWorkers([.. FindWorkerIds(snapshot, tally.Shard).Order()])}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        Shard[] shards = [.. shardIds.Select(id => context.Snapshot.Shards[id])];
        var workerIds = new SortedSet<ulong>(shards.SelectMany(shard => FindWorkerIds(context.Snapshot, shard)));
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "has a copy that is", "have copies that are")} not proven to hold all vectors, on {Wording.FormatWorkers(workerIds)}",
            InvariantText.Of($"check collection {QuotedText.Of(shards[0].Collection)} with 'vectron-pd scrub', then run 'vectron-pd worker confirm ID' for each of these workers"));
    }

    private static IEnumerable<ulong> FindWorkerIds(PlacementSnapshot snapshot, Shard shard) =>
        snapshot.GetReplicas(shard).Where(replica => replica is { IsComplete: true, IsProven: false }).Select(replica => replica.WorkerId);
}
