using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>A checker of single shards. Retiring shards and the successors in an unfinished split or merge are not checked.</summary>
internal abstract class ShardChecker : Checker
{
    /// <summary>Whether a shard violates the rule. This method is called for every shard, so it must be fast.</summary>
    public abstract bool IsViolated(HealthContext context, in ShardTally tally);

    /// <summary>
    /// Names one shard's violation in a few words; null to omit it from shard listings.
    /// </summary>
    public abstract string? Describe(PlacementSnapshot snapshot, in ShardTally tally);

    /// <summary>Describes the violations of all shards together.</summary>
    /// <param name="context">The state.</param>
    /// <param name="shardIds">At least one shard, ascending.</param>
    public abstract Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds);

    /// <summary>Plans the move that fixes a shard.</summary>
    /// <returns>Why no move can start now; null if a move was planned or none is needed.</returns>
    public virtual Wait? Mend(MovePlanning planning, Shard shard) => null;

    /// <inheritdoc/>
    public sealed override void Plan(MovePlanning planning)
    {
        foreach (var shard in FindShardsToFix(planning))
        {
            if (planning.IsFull)
            {
                return;
            }

            Mend(planning, shard);
        }
    }

    /// <summary>
    /// The shards to fix, most urgent first. The leader calls this every second, so override it to avoid scanning all
    /// shards.
    /// </summary>
    protected virtual IEnumerable<Shard> FindShardsToFix(MovePlanning planning) =>
        planning.Health.Shards.Where(shard => IsViolated(planning.Health, ShardTally.Of(planning.Snapshot, shard)));
}
