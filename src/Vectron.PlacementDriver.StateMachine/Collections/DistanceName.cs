using System.Diagnostics;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>Converts distance metrics to and from their names in the wire protocol.</summary>
public static class DistanceName
{
    /// <summary>The allowed values, for error messages.</summary>
    public const string Allowed = "cosine, euclidean or dot";

    /// <summary>The name of a distance.</summary>
    public static string Of(Distance distance) => distance switch
    {
        Distance.Cosine => "cosine",
        Distance.Euclidean => "euclidean",
        Distance.Dot => "dot",
        _ => throw new UnreachableException($"unknown distance {distance}"),
    };

    /// <summary>Parses a name, ignoring case. An empty name means cosine.</summary>
    /// <returns>Whether the name is valid.</returns>
    public static bool TryParse(string name, out Distance distance)
    {
        if (name.Length == 0 || IsNameOf(name, Distance.Cosine))
        {
            distance = Distance.Cosine;
            return true;
        }

        if (IsNameOf(name, Distance.Euclidean))
        {
            distance = Distance.Euclidean;
            return true;
        }

        distance = Distance.Dot;
        return IsNameOf(name, Distance.Dot);
    }

    private static bool IsNameOf(string name, Distance distance) =>
        string.Equals(name, Of(distance), StringComparison.OrdinalIgnoreCase);
}
