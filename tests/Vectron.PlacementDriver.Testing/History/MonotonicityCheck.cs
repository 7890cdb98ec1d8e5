using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Checks that a number never decreases: if call B starts after call A has ended, B must not return a lower value than
/// A. The check makes one pass over the sorted calls.
/// </summary>
public static class MonotonicityCheck
{
    /// <summary>Returns the violations, each as an earlier call and a later one that returned a lower number.</summary>
    public static ImmutableArray<(Operation Earlier, Operation Later)> FindViolations(IEnumerable<Operation> history) => FindViolations(
        history, operation => ulong.Parse(operation.Response, System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Returns the violations, using a function to get each call's number.</summary>
    public static ImmutableArray<(Operation Earlier, Operation Later)> FindViolations(
        IEnumerable<Operation> history, Func<Operation, ulong> getNumber)
    {
        var successfulCalls = history.Where(operation => operation.Outcome == Outcome.Ok).ToArray();
        var callsByEndTime = successfulCalls.OrderBy(operation => operation.EndTimestamp).ToArray();
        var violations = ImmutableArray.CreateBuilder<(Operation, Operation)>();

        // Among the calls that have ended so far, the one that returned the highest number.
        Operation? highestCall = null;
        var nextIndex = 0;
        foreach (var operation in successfulCalls.OrderBy(operation => operation.StartTimestamp))
        {
            for (; nextIndex < callsByEndTime.Length && callsByEndTime[nextIndex].EndTimestamp < operation.StartTimestamp; nextIndex++)
            {
                highestCall = highestCall is null || getNumber(callsByEndTime[nextIndex]) > getNumber(highestCall) ? callsByEndTime[nextIndex] : highestCall;
            }

            if (highestCall is not null && getNumber(operation) < getNumber(highestCall))
            {
                violations.Add((highestCall, operation));
            }
        }

        return violations.ToImmutable();
    }
}
