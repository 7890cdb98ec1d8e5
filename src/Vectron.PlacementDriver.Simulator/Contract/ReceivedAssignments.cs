using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>The assignment list of a heartbeat response, together with any errors found while parsing it.</summary>
/// <param name="Items">The assignments, in the order of the message.</param>
/// <param name="Problems">The format errors in the message; empty if there are none.</param>
internal sealed record ReceivedAssignments(ImmutableArray<Assignment> Items, ImmutableArray<string> Problems)
{
    /// <summary>An empty list. Workers ignore such a list.</summary>
    public static ReceivedAssignments Empty { get; } = new([], []);
}
