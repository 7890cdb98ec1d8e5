using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Shards;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>Runs the shard checkers on single shards, without a <see cref="HealthReport"/>. Not thread-safe.</summary>
public sealed class ShardProblems(PlacementSnapshot snapshot)
{
    private static readonly ImmutableArray<ShardChecker> Checkers = [.. CheckerList.All.OfType<ShardChecker>()];

    private readonly HealthContext context = new(snapshot);

    /// <summary>Describes each of a shard's violations in a few words; empty if there are none.</summary>
    public ImmutableArray<string> Describe(in ShardTally tally)
    {
        if (!HealthContext.ShouldCheck(tally.Shard))
        {
            return [];
        }

        ImmutableArray<string> problems = [];
        foreach (var checker in Checkers)
        {
            if (checker.IsViolated(context, tally) && checker.Describe(context.Snapshot, tally) is { } problem)
            {
                problems = problems.Add(problem);
            }
        }

        return problems;
    }
}
