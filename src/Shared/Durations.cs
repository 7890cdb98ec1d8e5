using System.CommandLine.Parsing;
using System.Globalization;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// Parses durations on the command line. The format is the same as for the driver's flags, but also allows days, as in
/// 7d or 1d12h. The unit is required.
/// </summary>
internal static class Durations
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(20);

    /// <summary>Parses a duration. Returns null if it is missing, malformed, zero or longer than 20 days.</summary>
    public static TimeSpan? Parse(string? text) =>
        text is [.., not (>= '0' and <= '9')] && GoDuration.TryParse(DaysAsHours(text), out var duration) && duration > TimeSpan.Zero && duration <= MaxDuration
            ? duration
            : null;

    /// <summary>Adds a command-line error if <see cref="Parse"/> rejects the option's value.</summary>
    public static void Check(string name, OptionResult result)
    {
        if (result.Tokens.Count > 0 && Parse(result.Tokens[0].Value) is null)
        {
            result.AddError(
                $"{name} is '{result.Tokens[0].Value}', must be a time like 500ms, 5s, 2m or 1h, at most 480h");
        }
    }

    private static string DaysAsHours(string text) =>
        text.Split('d', 2) is [var count, var rest] && decimal.TryParse(count, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var days) && days <= MaxDuration.Days
            ? string.Create(CultureInfo.InvariantCulture, $"{days * 24}h{rest}")
            : text;
}
