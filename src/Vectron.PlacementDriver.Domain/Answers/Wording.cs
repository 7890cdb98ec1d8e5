using System.Globalization;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Formats ids, counts, sizes and durations for answers.</summary>
internal static class Wording
{
    private const int MaxListedIds = 5;

    /// <summary>"worker 3" or "workers 3, 5 and 7".</summary>
    public static string Workers(IReadOnlyCollection<ulong> ids) => List("worker", ids);

    /// <summary>"shard 3" or "12 shards (3, 5, 7, 9, 11 and 7 more)".</summary>
    public static string Shards(IReadOnlyCollection<ulong> ids) => ids.Count == 1
        ? Sentence.Of($"shard {ids.First()}")
        : Sentence.Of($"{ids.Count} shards ({string.Join(", ", ids.Take(MaxListedIds))}")
            + (ids.Count > MaxListedIds ? Sentence.Of($" and {ids.Count - MaxListedIds} more)") : ")");

    /// <summary>The shards followed by a verb in the singular or the plural: "shard 3 has".</summary>
    public static string Shards(IReadOnlyCollection<ulong> ids, string singular, string plural) => $"{Shards(ids)} {(ids.Count == 1 ? singular : plural)}";

    /// <summary>Turns a clause into a sentence, with a capital letter and a full stop.</summary>
    public static string AsSentence(string clause) => $"{char.ToUpperInvariant(clause[0])}{clause[1..]}.";

    /// <summary>A time of the cluster's clock, in UTC.</summary>
    public static string Time(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())).ToString("u", CultureInfo.InvariantCulture);

    /// <summary>"1 move" or "3 moves".</summary>
    public static string Count(int count, string noun) => Sentence.Of($"{count} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>A size in the most readable unit, with one decimal.</summary>
    public static CodedMessage Bytes(long bytes)
    {
        var (unit, size) = bytes switch
        {
            >= 1L << 40 => (MessageCode.SizeInTib, 1L << 40),
            >= 1L << 30 => (MessageCode.SizeInGib, 1L << 30),
            >= 1L << 20 => (MessageCode.SizeInMib, 1L << 20),
            _ => (MessageCode.SizeInKib, 1L << 10),
        };
        return unit.With(bytes / size, bytes % size * 10 / size);
    }

    /// <summary>A rate of queries with one decimal.</summary>
    public static CodedMessage Rate(long milliQueriesPerSecond) =>
        MessageCode.QueryRate.With(milliQueriesPerSecond / 1_000, milliQueriesPerSecond % 1_000 / 100);

    /// <summary>A duration in the most readable unit.</summary>
    public static string Duration(long ms) => ms switch
    {
        >= 7_200_000 => Sentence.Of($"{ms / 3_600_000} h"),
        >= 120_000 => Sentence.Of($"{ms / 60_000} min"),
        _ => Sentence.Of($"{ms / 1_000} s"),
    };

    private static string List(string noun, IReadOnlyCollection<ulong> ids) => ids.Count switch
    {
        1 => Sentence.Of($"{noun} {ids.First()}"),
        <= MaxListedIds * 2 => Sentence.Of($"{noun}s {string.Join(", ", ids.SkipLast(1))} and {ids.Last()}"),
        _ => Sentence.Of($"{ids.Count} {noun}s"),
    };
}
