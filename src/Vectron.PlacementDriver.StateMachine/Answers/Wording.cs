using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Answers;

/// <summary>Formats ids, sizes and durations for messages to operators.</summary>
internal static class Wording
{
    private const int MaxListedIds = 5;
    private const long Kib = 1L << 10;
    private const long Mib = 1L << 20;
    private const long Gib = 1L << 30;
    private const long Tib = 1L << 40;
    private const long SecondMs = 1_000;
    private const long MinuteMs = 60 * SecondMs;
    private const long HourMs = 60 * MinuteMs;

    /// <summary>Formats worker ids as "worker 3", "workers 3, 5 and 7" or, above ten, "12 workers".</summary>
    public static string FormatWorkers(IReadOnlyCollection<ulong> ids) => FormatIdList("worker", ids);

    /// <summary>Formats shard ids as "shard 3" or "12 shards (3, 5, 7, 9, 11 and 7 more)".</summary>
    public static string FormatShards(IReadOnlyCollection<ulong> ids)
    {
        if (ids.Count == 1)
        {
            return InvariantText.Of($"shard {ids.First()}");
        }

        var listed = string.Join(", ", ids.Take(MaxListedIds));
        var rest = ids.Count > MaxListedIds ? InvariantText.Of($" and {ids.Count - MaxListedIds} more") : "";
        return InvariantText.Of($"{ids.Count} shards ({listed}{rest})");
    }

    /// <summary>Formats shard ids followed by the singular or plural form of a verb: "shard 3 has".</summary>
    public static string FormatShards(IReadOnlyCollection<ulong> ids, string singular, string plural)
    {
        var verb = ids.Count == 1 ? singular : plural;
        return $"{FormatShards(ids)} {verb}";
    }

    /// <summary>Turns a clause into a sentence, with a capital letter and a full stop.</summary>
    public static string ToSentence(string clause) => $"{char.ToUpperInvariant(clause[0])}{clause[1..]}.";

    /// <summary>Formats a timestamp of the cluster's clock in UTC.</summary>
    public static string FormatTime(long unixMs)
    {
        var maxUnixMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        var time = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, maxUnixMs));
        return time.ToString("u", CultureInfo.InvariantCulture);
    }

    /// <summary>Formats a size in the most readable unit, with one decimal.</summary>
    public static CodedMessage FormatBytes(long bytes)
    {
        var (unit, unitBytes) = bytes switch
        {
            >= Tib => (MessageCode.SizeInTib, Tib),
            >= Gib => (MessageCode.SizeInGib, Gib),
            >= Mib => (MessageCode.SizeInMib, Mib),
            _ => (MessageCode.SizeInKib, Kib),
        };
        var remainingBytes = bytes % unitBytes;
        var tenths = remainingBytes * 10 / unitBytes;
        return unit.With(bytes / unitBytes, tenths);
    }

    /// <summary>Formats a query rate with one decimal.</summary>
    public static CodedMessage FormatQueryRate(long milliQueriesPerSecond)
    {
        var (wholeQueries, thousandths) = Math.DivRem(milliQueriesPerSecond, 1_000);
        var tenths = thousandths / 100;
        return MessageCode.QueryRate.With(wholeQueries, tenths);
    }

    /// <summary>Formats a duration in the most readable unit.</summary>
    public static string FormatDuration(long ms) => ms switch
    {
        >= 2 * HourMs => InvariantText.Of($"{ms / HourMs} h"),
        >= 2 * MinuteMs => InvariantText.Of($"{ms / MinuteMs} min"),
        _ => InvariantText.Of($"{ms / SecondMs} s"),
    };

    /// <summary>Like <see cref="FormatDuration"/>, but rounds up, so that the limit holds.</summary>
    public static string FormatTimeLimit(long ms) => ms switch
    {
        > 2 * HourMs => FormatDuration(ms + HourMs - 1),
        > 2 * MinuteMs => FormatDuration(ms + MinuteMs - 1),
        _ => FormatDuration(ms + SecondMs - 1),
    };

    private static string FormatIdList(string noun, IReadOnlyCollection<ulong> ids) => ids.Count switch
    {
        0 => $"no {noun}",
        1 => InvariantText.Of($"{noun} {ids.First()}"),
        <= MaxListedIds * 2 => InvariantText.Of($"{noun}s {string.Join(", ", ids.SkipLast(1))} and {ids.Last()}"),
        _ => InvariantText.Of($"{ids.Count} {noun}s"),
    };
}
