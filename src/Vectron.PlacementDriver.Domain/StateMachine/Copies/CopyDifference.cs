using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>One replica lacks a vector, or a value of it, that another one holds. What a stale replica holds does not count.</summary>
/// <param name="WorkerId">The worker that lacks it.</param>
/// <param name="HolderId">The worker that holds it.</param>
/// <param name="VectorId">One such vector, which later scrubs read again; null if its id is too long to store.</param>
[method: JsonConstructor]
public readonly record struct CopyDifference(ulong WorkerId, ulong HolderId, string? VectorId = null);
