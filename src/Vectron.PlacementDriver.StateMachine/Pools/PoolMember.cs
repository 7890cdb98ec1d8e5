using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Pools;

/// <summary>Puts the worker at an address in a pool other than the default one, even before it registers.</summary>
/// <param name="RaftAddress">Compared without letter case, and never resolved.</param>
/// <param name="Pool">The pool's name.</param>
public sealed record PoolMember(string RaftAddress, string Pool)
{
    /// <summary>No members, by address.</summary>
    internal static ImmutableSortedDictionary<string, PoolMember> None { get; } =
        ImmutableSortedDictionary.Create<string, PoolMember>(StringComparer.OrdinalIgnoreCase);
}
