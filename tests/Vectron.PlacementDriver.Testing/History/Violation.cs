using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>A minimized history that is not linearizable.</summary>
/// <param name="Key">The part of the state that the calls affect.</param>
/// <param name="Operations">The calls that remain after minimization.</param>
/// <param name="LongestValidOrder">The longest valid order of calls.</param>
/// <param name="State">The model's state after the calls in that order.</param>
/// <param name="ViolatingOperation">The call that does not fit into that order.</param>
public sealed record Violation(
    string Key, ImmutableArray<Operation> Operations, ImmutableArray<Operation> LongestValidOrder, string State, Operation ViolatingOperation)
{
    /// <summary>Describes the violation, with one call per line.</summary>
    public override string ToString() =>
        $"'{Key}' is not linearizable: after {LongestValidOrder.Length} calls the state is {State}, and no valid order includes {ViolatingOperation}\n  " +
        string.Join("\n  ", Operations.Select(operation => (LongestValidOrder.Contains(operation) ? "  " : operation == ViolatingOperation ? "! " : "? ") + operation));
}
