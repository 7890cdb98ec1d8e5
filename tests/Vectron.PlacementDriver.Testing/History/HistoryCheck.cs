using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>Checks a history for linearizability, key by key, and shrinks each violation to a small example.</summary>
public sealed class HistoryCheck<TState>(IHistoryModel<TState> model)
    where TState : IEquatable<TState>
{
    private readonly LinearizabilityChecker<TState> checker = new(model);

    /// <summary>Returns the shrunk violations, and the keys for which the search hit its step limit.</summary>
    public (ImmutableArray<Violation> Violations, ImmutableArray<string> Undecided) Run(IEnumerable<Operation> history)
    {
        var violations = ImmutableArray.CreateBuilder<Violation>();
        var undecided = ImmutableArray.CreateBuilder<string>();
        foreach (var key in history.GroupBy(operation => operation.Key))
        {
            switch (checker.Check(key).Verdict)
            {
                case Verdict.Violated:
                    violations.Add(Shrink(key.Key, [.. key]));
                    break;
                case Verdict.Undecided:
                    undecided.Add(key.Key);
                    break;
            }
        }

        return (violations.ToImmutable(), undecided.ToImmutable());
    }

    private Violation Shrink(string key, ImmutableArray<Operation> operations)
    {
        var shortest = WithoutIrrelevantReads(ShortestViolatingPrefix(operations));
        var result = checker.Check(shortest);
        var state = model.Initial;
        foreach (var operation in result.Order)
        {
            _ = model.TryApply(state, operation, out state);
        }

        return new Violation(key, shortest, result.Order, model.Describe(state), result.Blocked!);
    }

    // Binary search for the shortest prefix of the history that is not linearizable. Calls that are still running at
    // the end of a prefix get an unknown outcome.
    private ImmutableArray<Operation> ShortestViolatingPrefix(ImmutableArray<Operation> operations)
    {
        long[] ends = [.. operations.Where(operation => operation.Outcome == Outcome.Ok).Select(operation => operation.End).Order()];
        var (low, high) = (0, ends.Length - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = IsViolated(PrefixUntil(operations, ends[middle])) ? (low, middle) : (middle + 1, high);
        }

        return PrefixUntil(operations, ends[high]);
    }

    private static ImmutableArray<Operation> PrefixUntil(ImmutableArray<Operation> operations, long time) =>
        [.. operations.Where(operation => operation.Begin <= time && operation.Outcome != Outcome.Failed)
            .Select(operation => operation.End <= time ? operation
                : operation with { End = Operation.Never, Outcome = Outcome.Unknown, Answer = string.Empty })];

    // Remove only reads. Removing a write could make a correct answer look wrong.
    private ImmutableArray<Operation> WithoutIrrelevantReads(ImmutableArray<Operation> operations)
    {
        foreach (var operation in operations.Where(model.IsRead))
        {
            var without = operations.Remove(operation);
            if (IsViolated(without))
            {
                operations = without;
            }
        }

        return operations;
    }

    private bool IsViolated(ImmutableArray<Operation> operations) => checker.Check(operations).Verdict == Verdict.Violated;
}
