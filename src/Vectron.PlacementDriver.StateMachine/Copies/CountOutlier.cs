using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>A copy whose vector count differs from the one on which a majority of the shard's copies agree.</summary>
/// <param name="WorkerId">The worker that holds it.</param>
/// <param name="HasMore">Whether it has more vectors. The majority may then have lost them.</param>
[method: JsonConstructor]
public readonly record struct CountOutlier(ulong WorkerId, bool HasMore);
