using System.CommandLine.Parsing;
using System.Globalization;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// Parses durations on the command line. The format is that of <see cref="GoDuration"/>, except that days are allowed
/// (7d, 1d12h) and a unit is required.
/// </summary>
internal static class Durations
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(20);

    /// <summary>Parses a duration. Returns null if it is missing, malformed, zero or longer than 20 days.</summary>
    public static TimeSpan? Parse(string? text)
    {
        // A text that ends in a digit lacks its unit.
        if (string.IsNullOrEmpty(text) || char.IsAsciiDigit(text[^1]))
        {
            return null;
        }

        if (!GoDuration.TryParse(ConvertDaysToHours(text), out var duration))
        {
            return null;
        }

        return duration > TimeSpan.Zero && duration <= MaxDuration ? duration : null;
    }

    /// <summary>Adds a command-line error if <see cref="Parse"/> rejects the option's value.</summary>
    public static void Validate(string optionName, OptionResult result)
    {
        if (result.Tokens.Count > 0 && Parse(result.Tokens[0].Value) is null)
        {
            result.AddError(
                $"{optionName} is '{result.Tokens[0].Value}', must be a time like 500ms, 5s, 2m or 1h, at most 480h");
        }
    }

    // Turns "1d12h" into "24h12h". An invalid or too large number of days stays in the text, so GoDuration rejects it.
    private static string ConvertDaysToHours(string text)
    {
        if (text.Split('d', 2) is not [var daysText, var rest])
        {
            return text;
        }

        if (!decimal.TryParse(daysText, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var days))
        {
            return text;
        }

        return days <= MaxDuration.Days ? string.Create(CultureInfo.InvariantCulture, $"{days * 24}h{rest}") : text;
    }
}
