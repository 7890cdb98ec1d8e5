using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>The assignment list of a heartbeat response, as far as it could be read.</summary>
/// <param name="Items">The assignments, in the order of the message.</param>
/// <param name="Problems">How the message deviates from its format; empty if it does not.</param>
internal sealed record ReceivedAssignments(ImmutableArray<Assignment> Items, ImmutableArray<string> Problems)
{
    /// <summary>An empty list, which changes nothing.</summary>
    public static ReceivedAssignments Empty { get; } = new([], []);
}
