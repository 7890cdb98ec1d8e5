using System.Globalization;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>Formats sizes for people.</summary>
public static class ByteSize
{
    /// <summary>Formats a size in the largest binary unit that fits, such as "1.5 GiB".</summary>
    public static string Format(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
        double value = bytes;
        var unitIndex = 0;
        while (value >= 1024 && unitIndex < units.Length - 1)
        {
            value /= 1024;
            unitIndex++;
        }

        return string.Create(CultureInfo.InvariantCulture, $"{value:0.#} {units[unitIndex]}");
    }
}
