using System.Globalization;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Writes the value of a cluster setting in the unit that people think in.</summary>
internal static class SettingText
{
    private static readonly (long Milliseconds, string Name)[] TimeUnits =
        [(86_400_000, "d"), (3_600_000, "h"), (60_000, "min"), (1_000, "s"), (1, "ms")];

    /// <summary>Returns a text such as "95 %" or "1 h 30 min"; null for a plain count.</summary>
    public static string? Describe(string name, long value) => name switch
    {
        "suspect_after_ms" when value == 0 => "the default",
        "trust_replicas" or "reserve_spare_worker" => value == 0 ? "off" : "on",
        _ when value == 0 => name.Split('_')[0] is "split" or "merge" ? "off" : null,
        _ when HasUnit(name, "_ms") => FormatTime(value),
        _ when HasUnit(name, "_milli_percent") => string.Create(CultureInfo.InvariantCulture, $"{value / 1000m} %"),
        _ when HasUnit(name, "_percent") => $"{Display.Format(value)} %",
        _ when HasUnit(name, "_mebibytes") => Display.FormatBytes(value << 20),
        _ => null,
    };

    private static bool HasUnit(string name, string suffix) => name.EndsWith(suffix, StringComparison.Ordinal);

    // Nothing is rounded, because the operator compares the text with what was meant.
    private static string FormatTime(long milliseconds)
    {
        var parts = new List<string>();
        foreach (var unit in TimeUnits)
        {
            if (milliseconds >= unit.Milliseconds)
            {
                parts.Add($"{Display.Format(milliseconds / unit.Milliseconds)} {unit.Name}");
                milliseconds %= unit.Milliseconds;
            }
        }

        return string.Join(' ', parts);
    }
}
