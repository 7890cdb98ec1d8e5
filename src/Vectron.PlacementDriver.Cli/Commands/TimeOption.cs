using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>An option whose value is a moment: a time, or how long ago it was.</summary>
internal static partial class TimeOption
{
    // K also matches no zone, which then means UTC, as in the program's output.
    private static readonly (string[] Formats, long UnitMs)[] Forms =
    [
        (["yyyy-MM-ddK"], 86_400_000),
        (["yyyy-MM-dd HH:mmK", "yyyy-MM-dd'T'HH:mmK"], 60_000),
        (["yyyy-MM-dd HH:mm:ssK", "yyyy-MM-dd'T'HH:mm:ssK"], 1_000),
        (["yyyy-MM-dd HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"], 1),
    ];

    /// <summary>Creates the option.</summary>
    public static Option<string> Create(string name, string description) =>
        new(name) { Description = $"{description}. A time without a zone is UTC", HelpName = "time" };

    /// <summary>Returns the option's moment in Unix milliseconds; 0 if it is not given.</summary>
    /// <param name="session">The session.</param>
    /// <param name="option">The option.</param>
    /// <param name="isEnd">Whether a day, minute or second stands for its last moment.</param>
    /// <exception cref="UsageException">The value is no moment.</exception>
    public static long GetUnixMs(Session session, Option<string> option, bool isEnd = false)
    {
        if (session.Get(option) is not { } text)
        {
            return 0;
        }

        return Parse(text, TimeProvider.System.GetUtcNow(), isEnd)
            ?? throw new UsageException($"{option.Name} is '{text}', must be an age like 90m, 2h or 7d, "
                + "or a time like 2026-03-01 or 2026-03-01T14:30:00Z");
    }

    /// <summary>Returns the moment in Unix milliseconds, at least 1; null if the text is neither form.</summary>
    public static long? Parse(string text, DateTimeOffset now, bool isEnd = false)
    {
        if (ParseAge(text) is { } age)
        {
            return Math.Max(1, now.ToUnixTimeMilliseconds() - (long)age.TotalMilliseconds);
        }

        // RFC 3339 allows small letters and any number of decimals, of which .NET reads seven.
        text = FurtherDecimals().Replace(text.ToUpperInvariant(), "");
        foreach (var (formats, unitMs) in Forms)
        {
            if (DateTimeOffset.TryParseExact(
                text, formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
            {
                return Math.Max(1, time.ToUnixTimeMilliseconds() + (isEnd ? unitMs - 1 : 0));
            }
        }

        return null;
    }

    private static TimeSpan? ParseAge(string text)
    {
        if (text is [.. var count, 'd'])
        {
            var isCount = ushort.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var days);
            return isCount ? TimeSpan.FromDays(days) : null;
        }

        var hasUnit = text is [.., 's' or 'm' or 'h'];
        return hasUnit && GoDuration.TryParse(text, out var age) && age >= TimeSpan.Zero ? age : null;
    }

    [GeneratedRegex(@"(?<=\.[0-9]{7})[0-9]+")]
    private static partial Regex FurtherDecimals();
}
