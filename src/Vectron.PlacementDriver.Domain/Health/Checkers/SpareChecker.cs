using Vectron.PlacementDriver.Domain.Answers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Warns of shards that have no worker left for a repair. A group never readmits a former member, so every move uses up one worker.
/// </summary>
internal sealed class SpareChecker : ShardChecker
{
    /// <summary>What it means to have no spare worker.</summary>
    public const string Consequence = "a dead replica can be replaced only after you add a worker";

    public override string Name => "no-spare";

    public override bool BlocksMoves => true;

    // A cluster that is simply too small is reported once, by RoomChecker or ReplicationFactorChecker.
    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.ReplicationFactor > 1
        && !context.WorkersFor(tally.Shard).HasSpare(tally.Shard)
        && (context.HealthyStorageWorkers > tally.Shard.ReplicationFactor || tally.Shard.FormerHosts.Any(former => former.WasMember));

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "no spare worker";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.Shards(shardIds, "has", "have")} no spare worker: {Consequence}",
        "add a worker: former members of a shard cannot rejoin it; with reserve_spare_worker=1, balancing leaves each shard one spare");
}
