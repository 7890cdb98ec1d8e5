using System.Globalization;
using System.Numerics;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>Formats counts for messages.</summary>
public static class Plural
{
    /// <summary>Formats a count and a regular noun, such as "1 move" or "3 moves".</summary>
    public static string Of<T>(T count, string noun)
        where T : IBinaryInteger<T>
    {
        var ending = count == T.One ? "" : "s";
        return string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{ending}");
    }
}
