using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>A vector that a search once found.</summary>
/// <param name="Id">The vector's id.</param>
/// <param name="Hash">The hash of its value and metadata at that time. It is valid only in this process.</param>
internal readonly record struct RememberedVector(string Id, int Hash)
{
    /// <summary>Describes a vector as it is now.</summary>
    public static RememberedVector Of(Vector vector) => new(vector.Id, vector.GetHashCode());

    /// <summary>Whether a get returned the vector unchanged.</summary>
    public bool Matches(Vector? stored) => stored?.GetHashCode() == Hash;
}
