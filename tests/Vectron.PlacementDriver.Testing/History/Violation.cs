using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>A shrunk history that is not linearizable.</summary>
/// <param name="Key">The part of the state.</param>
/// <param name="Operations">The calls that remain after shrinking.</param>
/// <param name="Order">The longest valid order of calls.</param>
/// <param name="State">The state after that order.</param>
/// <param name="Blocked">The call that does not fit into that order.</param>
public sealed record Violation(
    string Key, ImmutableArray<Operation> Operations, ImmutableArray<Operation> Order, string State, Operation Blocked)
{
    /// <summary>Describes the violation, with one call per line.</summary>
    public override string ToString() =>
        $"'{Key}' is not linearizable: after {Order.Length} calls the state is {State}, and no valid order includes {Blocked}\n  " +
        string.Join("\n  ", Operations.Select(operation => (Order.Contains(operation) ? "  " : operation == Blocked ? "! " : "? ") + operation));
}
