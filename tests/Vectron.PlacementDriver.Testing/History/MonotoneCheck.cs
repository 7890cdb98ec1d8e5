using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Checks that a number never decreases: if call B starts after call A has ended, B must not return a lower value than
/// A. The check makes one pass over the sorted calls.
/// </summary>
public static class MonotoneCheck
{
    /// <summary>Returns the violations, each as an earlier call and a later one that returned a lower number.</summary>
    public static ImmutableArray<(Operation Earlier, Operation Lower)> Run(IEnumerable<Operation> history) => Run(
        history, operation => ulong.Parse(operation.Answer, System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Returns the violations, using a function to get each call's number.</summary>
    public static ImmutableArray<(Operation Earlier, Operation Lower)> Run(
        IEnumerable<Operation> history, Func<Operation, ulong> number)
    {
        var answered = history.Where(operation => operation.Outcome == Outcome.Ok).ToArray();
        var byEnd = answered.OrderBy(operation => operation.End).ToArray();
        var violations = ImmutableArray.CreateBuilder<(Operation, Operation)>();
        Operation? highest = null;
        var next = 0;
        foreach (var operation in answered.OrderBy(operation => operation.Begin))
        {
            for (; next < byEnd.Length && byEnd[next].End < operation.Begin; next++)
            {
                highest = highest is null || number(byEnd[next]) > number(highest) ? byEnd[next] : highest;
            }

            if (highest is not null && number(operation) < number(highest))
            {
                violations.Add((highest, operation));
            }
        }

        return violations.ToImmutable();
    }
}
