using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Base class for checkers that examine one shard at a time. Shards of deleted collections, and the new shards of an
/// unfinished split or merge, are not checked.
/// </summary>
internal abstract class ShardChecker : Checker
{
    /// <summary>Whether a shard violates the rule. This method is called for every shard, so it must be fast.</summary>
    public abstract bool IsViolated(HealthContext context, in ShardTally tally);

    /// <summary>
    /// Describes one shard's violation in a few words. Returns null to omit the violation from shard listings.
    /// </summary>
    public abstract string? Describe(PlacementSnapshot snapshot, in ShardTally tally);

    /// <summary>Describes the violations of all shards together.</summary>
    /// <param name="context">The state.</param>
    /// <param name="shardIds">The shards that violate the rule, in ascending order. Never empty.</param>
    public abstract Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds);

    /// <summary>Adds the move that fixes a shard to the plan.</summary>
    /// <returns>Why no move can start now; null if a move was planned or none is needed.</returns>
    public virtual Wait? PlanFix(MovePlanning planning, Shard shard) => null;

    /// <inheritdoc/>
    public sealed override void Plan(MovePlanning planning)
    {
        // A plan can be limited to a scope of a few shards.
        var shards = planning.Scope is null ? FindShardsToFix(planning) : FindViolating(planning);
        foreach (var shard in shards)
        {
            if (planning.MustStopPlanning)
            {
                return;
            }

            planning.Budget.CountStep();

            // Only explanations and health reports need to know why a shard waits.
            _ = PlanFix(planning, shard);
        }
    }

    /// <summary>
    /// The shards to fix, most urgent first. The driver's leader calls this method every second. The default
    /// implementation scans all shards, so override it with something faster if possible.
    /// </summary>
    protected virtual IEnumerable<Shard> FindShardsToFix(MovePlanning planning) => FindViolating(planning);

    /// <summary>Names shards in a brief problem, without the ids of several: "shard 3" or "8 shards".</summary>
    protected static string CountShards(IReadOnlyList<ulong> shardIds) =>
        shardIds.Count == 1 ? Wording.FormatShards(shardIds) : Plural.Of(shardIds.Count, "shard");

    /// <summary>Creates a violation whose problem says what the shards have, such as "no live replica".</summary>
    protected static Violation ShardsHave(
        Severity severity, IReadOnlyList<ulong> shardIds, string what, AdviceText advice)
    {
        var predicate = shardIds.Count == 1 ? $"has {what}" : $"have {what}";
        return new Violation(severity, $"{Wording.FormatShards(shardIds)} {predicate}", advice)
        {
            Brief = $"{CountShards(shardIds)} {predicate}",
        };
    }

    private IEnumerable<Shard> FindViolating(MovePlanning planning) =>
        planning.ShardsInScope.Where(shard => IsViolated(planning.Health, ShardTally.Of(planning.Snapshot, shard)));
}
