using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// A vector that a marked copy was missing. Later scrubs check this vector again, because a new random sample is
/// unlikely to include it.
/// </summary>
/// <param name="WorkerId">The worker whose copy lacked the vector.</param>
/// <param name="Id">The vector's id.</param>
[method: JsonConstructor]
public readonly record struct MissingVector(ulong WorkerId, string Id)
{
    /// <summary>
    /// The maximum length of a stored vector id. A longer id is not stored, but the copy is still marked.
    /// </summary>
    public const int MaxIdLength = 256;
}
