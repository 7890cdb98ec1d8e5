using System.CommandLine.Parsing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.CommandLine;

/// <summary>
/// Parses durations on the command line. The format is that of <see cref="GoDuration"/>, except that a unit is
/// required.
/// </summary>
public static class Durations
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(20);

    /// <summary>Parses a duration. Returns null if it is missing, malformed, zero or longer than 20 days.</summary>
    public static TimeSpan? Parse(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        var lacksUnit = char.IsAsciiDigit(text[^1]);
        if (lacksUnit)
        {
            return null;
        }

        if (!GoDuration.TryParse(text, out var duration))
        {
            return null;
        }

        var isInRange = duration > TimeSpan.Zero && duration <= MaxDuration;
        return isInRange ? duration : null;
    }

    /// <summary>Adds a command-line error if <see cref="Parse"/> rejects the option's value.</summary>
    public static void Validate(string optionName, OptionResult result)
    {
        if (result.Tokens.Count == 0)
        {
            return;
        }

        var text = result.Tokens[0].Value;
        if (Parse(text) is null)
        {
            result.AddError($"{optionName} is '{text}', must be a time like 500ms, 5s, 2m or 1h, at most 480h");
        }
    }
}
