using System.Globalization;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>
/// Parses durations in the format of Go's <c>time.ParseDuration</c>, with three differences: signs are not allowed,
/// days are (7d, 1d12h), and a bare number means milliseconds.
/// </summary>
public static partial class GoDuration
{
    /// <summary>Parses a duration.</summary>
    /// <returns>False if the text is invalid, or if the value is too large for a <see cref="TimeSpan"/>.</returns>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = default;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds))
        {
            duration = TimeSpan.FromMilliseconds(milliseconds);
            return true;
        }

        var match = DurationRegex().Match(text);
        if (!match.Success)
        {
            return false;
        }

        var ticks = SumTicks(match);

        // Half of the maximum leaves a margin, so that rounding cannot overflow.
        if (ticks > TimeSpan.MaxValue.Ticks / 2.0)
        {
            return false;
        }

        duration = TimeSpan.FromTicks((long)Math.Round(ticks));
        return true;
    }

    // A text such as "1h30m" has several terms. The match captures one count and one unit for each term.
    private static double SumTicks(Match match)
    {
        var counts = match.Groups["count"].Captures;
        var units = match.Groups["unit"].Captures;
        var ticks = 0.0;
        for (var i = 0; i < units.Count; i++)
        {
            var count = double.Parse(counts[i].ValueSpan, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture);
            ticks += count * GetTicksPerUnit(units[i].Value);
        }

        return ticks;
    }

    private static double GetTicksPerUnit(string unit) => unit switch
    {
        "ns" => 1.0 / TimeSpan.NanosecondsPerTick,
        "ms" => TimeSpan.TicksPerMillisecond,
        "s" => TimeSpan.TicksPerSecond,
        "m" => TimeSpan.TicksPerMinute,
        "h" => TimeSpan.TicksPerHour,
        "d" => TimeSpan.TicksPerDay,
        // The remaining units are the three spellings of microseconds.
        _ => TimeSpan.TicksPerMicrosecond,
    };

    // Accepts both Unicode characters for "micro": the micro sign (U+00B5) and the Greek letter mu (U+03BC).
    [GeneratedRegex(
        @"^((?<count>[0-9]+\.?[0-9]*|\.[0-9]+)(?<unit>ns|us|\u00b5s|\u03bcs|ms|s|m|h|d))+\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex DurationRegex();
}
