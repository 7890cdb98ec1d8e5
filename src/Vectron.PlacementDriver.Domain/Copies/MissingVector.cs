using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// A vector that a marked copy was missing. Later scrubs check this vector again, because a new random sample is
/// unlikely to include it.
/// </summary>
/// <param name="WorkerId">The worker whose copy lacked the vector.</param>
/// <param name="Id">The vector's id.</param>
[method: JsonConstructor]
public readonly record struct MissingVector(ulong WorkerId, string Id)
{
    /// <summary>The maximum length of a vector id. If the id is longer, the copy is marked without it.</summary>
    public const int MaxIdLength = 256;
}
