using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>A vector that proved a mark. Later scrubs look for it again, because a new sample would rarely contain it.</summary>
/// <param name="WorkerId">The worker whose copy lacked it.</param>
/// <param name="Id">The vector's id.</param>
[method: JsonConstructor]
public readonly record struct MissingVector(ulong WorkerId, string Id)
{
    /// <summary>The longest id that is stored with a mark.</summary>
    public const int MaxIdLength = 256;
}
