using System.Globalization;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Formats ids, sizes and durations for messages to operators.</summary>
internal static class Wording
{
    private const int MaxListedIds = 5;

    /// <summary>Formats worker ids as "worker 3" or "workers 3, 5 and 7".</summary>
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
    public static string FormatShards(IReadOnlyCollection<ulong> ids, string singular, string plural) => $"{FormatShards(ids)} {(ids.Count == 1 ? singular : plural)}";

    /// <summary>Turns a clause into a sentence, with a capital letter and a full stop.</summary>
    public static string ToSentence(string clause) => $"{char.ToUpperInvariant(clause[0])}{clause[1..]}.";

    /// <summary>Formats a timestamp of the cluster's clock in UTC.</summary>
    public static string FormatTime(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())).ToString("u", CultureInfo.InvariantCulture);

    /// <summary>Formats a size in the most readable unit, with one decimal.</summary>
    public static CodedMessage FormatBytes(long bytes)
    {
        var (unit, unitBytes) = bytes switch
        {
            >= 1L << 40 => (MessageCode.SizeInTib, 1L << 40),
            >= 1L << 30 => (MessageCode.SizeInGib, 1L << 30),
            >= 1L << 20 => (MessageCode.SizeInMib, 1L << 20),
            _ => (MessageCode.SizeInKib, 1L << 10),
        };
        var tenths = bytes % unitBytes * 10 / unitBytes;
        return unit.With(bytes / unitBytes, tenths);
    }

    /// <summary>Formats a query rate with one decimal.</summary>
    public static CodedMessage FormatQueryRate(long milliQueriesPerSecond) =>
        MessageCode.QueryRate.With(milliQueriesPerSecond / 1_000, milliQueriesPerSecond % 1_000 / 100);

    /// <summary>Formats a duration in the most readable unit.</summary>
    public static string FormatDuration(long ms) => ms switch
    {
        >= 7_200_000 => InvariantText.Of($"{ms / 3_600_000} h"),
        >= 120_000 => InvariantText.Of($"{ms / 60_000} min"),
        _ => InvariantText.Of($"{ms / 1_000} s"),
    };

    private static string FormatIdList(string noun, IReadOnlyCollection<ulong> ids) => ids.Count switch
    {
        0 => $"no {noun}",
        1 => InvariantText.Of($"{noun} {ids.First()}"),
        <= MaxListedIds * 2 => InvariantText.Of($"{noun}s {string.Join(", ", ids.SkipLast(1))} and {ids.Last()}"),
        _ => InvariantText.Of($"{ids.Count} {noun}s"),
    };
}
