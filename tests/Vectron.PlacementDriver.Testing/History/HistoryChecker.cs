using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>Checks a history for linearizability, key by key, and shrinks each violation to a small example.</summary>
public sealed class HistoryChecker<TState>(IHistoryModel<TState> model)
    where TState : IEquatable<TState>
{
    private readonly LinearizabilityChecker<TState> checker = new(model);

    /// <summary>Returns the minimized violations, and the keys for which the search hit its step limit.</summary>
    public (ImmutableArray<Violation> Violations, ImmutableArray<string> UndecidedKeys) Run(IEnumerable<Operation> history)
    {
        var violations = ImmutableArray.CreateBuilder<Violation>();
        var undecidedKeys = ImmutableArray.CreateBuilder<string>();
        foreach (var keyHistory in history.GroupBy(operation => operation.Key))
        {
            switch (checker.Check(keyHistory).Verdict)
            {
                case Verdict.Violated:
                    violations.Add(Shrink(keyHistory.Key, [.. keyHistory]));
                    break;
                case Verdict.Undecided:
                    undecidedKeys.Add(keyHistory.Key);
                    break;
            }
        }

        return (violations.ToImmutable(), undecidedKeys.ToImmutable());
    }

    private Violation Shrink(string key, ImmutableArray<Operation> operations)
    {
        var shortest = RemoveIrrelevantReads(FindShortestViolatingPrefix(operations));
        var result = checker.Check(shortest);
        var state = model.InitialState;
        foreach (var operation in result.LongestValidOrder)
        {
            _ = model.TryApply(state, operation, out state);
        }

        return new Violation(key, shortest, result.LongestValidOrder, model.Describe(state), result.ViolatingOperation!);
    }

    // Binary search for the shortest prefix of the history that is not linearizable. Calls that are still running at
    // the end of a prefix get an unknown outcome.
    private ImmutableArray<Operation> FindShortestViolatingPrefix(ImmutableArray<Operation> operations)
    {
        long[] endTimes = [.. operations.Where(operation => operation.Outcome == Outcome.Ok).Select(operation => operation.EndTimestamp).Order()];
        var (low, high) = (0, endTimes.Length - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = HasViolation(GetPrefixUntil(operations, endTimes[middle])) ? (low, middle) : (middle + 1, high);
        }

        return GetPrefixUntil(operations, endTimes[high]);
    }

    private static ImmutableArray<Operation> GetPrefixUntil(ImmutableArray<Operation> operations, long time) =>
        [.. operations.Where(operation => operation.StartTimestamp <= time && operation.Outcome != Outcome.Failed)
            .Select(operation => operation.EndTimestamp <= time ? operation
                : operation with { EndTimestamp = Operation.Never, Outcome = Outcome.Unknown, Response = string.Empty })];

    // Remove only reads. Removing a write could make a correct response look wrong.
    private ImmutableArray<Operation> RemoveIrrelevantReads(ImmutableArray<Operation> operations)
    {
        foreach (var operation in operations.Where(model.IsRead))
        {
            var reduced = operations.Remove(operation);
            if (HasViolation(reduced))
            {
                operations = reduced;
            }
        }

        return operations;
    }

    private bool HasViolation(ImmutableArray<Operation> operations) => checker.Check(operations).Verdict == Verdict.Violated;
}
