using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// A scrub's finding that one replica lacks a vector, or a value of a vector, that another replica holds. A stale
/// replica never counts as the holder.
/// </summary>
/// <param name="WorkerId">The worker that lacks the vector or value.</param>
/// <param name="HolderId">The worker that holds the vector or value.</param>
/// <param name="VectorId">One such vector, which later scrubs read again; null if its id is too long to store.</param>
[method: JsonConstructor]
public readonly record struct CopyDifference(ulong WorkerId, ulong HolderId, string? VectorId = null)
{
    /// <summary>
    /// How much of the holder's own sample the lacking copy had, from 0 to 100, rounded down; null if it is unknown.
    /// </summary>
    [SinceLevel(Level12.DifferenceShares)]
    public int? HeldPercent { get; init; }

    /// <summary>
    /// The revision up to which <see cref="HeldPercent"/> allows for the reasons against the holder. The state sets it
    /// for each difference with a share. Otherwise it is null.
    /// </summary>
    [SinceLevel(Level12.DifferenceShares)]
    public long? Revision { get; init; }
}
