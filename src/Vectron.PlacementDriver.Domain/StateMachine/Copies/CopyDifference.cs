using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// A scrub's finding that one replica lacks a vector, or a value of a vector, that another replica holds. A stale
/// replica never counts as the holder.
/// </summary>
/// <param name="WorkerId">The worker that lacks the vector or value.</param>
/// <param name="HolderId">The worker that holds the vector or value.</param>
/// <param name="VectorId">One such vector, which later scrubs read again; null if its id is too long to store.</param>
[method: JsonConstructor]
public readonly record struct CopyDifference(ulong WorkerId, ulong HolderId, string? VectorId = null);
