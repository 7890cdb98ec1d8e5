using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Histories;

/// <summary>Words an event. The stored message of an outage has only counts, so this puts the names into it.</summary>
public static class EventText
{
    /// <summary>The most collections that the text of an outage names.</summary>
    public const int MaxNames = 10;

    /// <summary>The name of a subject, as filters and scripts spell it.</summary>
    public static string NameSubject(HistorySubject subject) => subject.ToString().ToLowerInvariant();

    /// <summary>Whether the entry records the end of an outage.</summary>
    public static bool EndsOutage(HistoryEntry entry) =>
        entry.Text.Code is MessageCode.OutageEnded or MessageCode.OutageEndedByDeletion;

    /// <summary>Describes an event.</summary>
    public static string Of(HistoryEntry entry)
    {
        if (entry is not { Subject: HistorySubject.Outage, Text.Code: { } code })
        {
            return entry.Text.ToString() + entry.Remark;
        }

        if (entry.Outages is not { IsEmpty: false } outages)
        {
            return $"{entry.Text} (the names were dropped to save memory)";
        }

        var collections = CollectionNames.Format(outages.Select(outage => outage.Name), outages.Length, MaxNames);
        var workers = entry.Place is { } place ? $"{FormatWorkers(outages)} {place}" : FormatWorkers(outages);
        var lengths = FormatLengths(outages, entry.UnixMs);
        var isDatedBack = code == MessageCode.MajorityLost || code == MessageCode.LastRouteLost;
        var hasBegunEarlier = isDatedBack && outages.All(outage => entry.UnixMs - outage.SinceUnixMs >= 1_000);
        var text = code.With(collections, workers, lengths).ToString();
        return hasBegunEarlier ? $"{text}; the outage began {lengths} earlier" : text;
    }

    /// <summary>Like <see cref="Of"/>, but a quoted name is not shortened. The caller escapes the text.</summary>
    public static string WithWholeNames(HistoryEntry entry) =>
        entry.Subject == HistorySubject.Outage ? Of(entry) : entry.Text.ToStringWithWholeNames() + entry.Remark;

    /// <summary>Says for how long a collection has been out; empty if it has no open outage.</summary>
    public static string DescribeOpenOutage(PlacementSnapshot state, string collection, long nowUnixMs) =>
        state.OpenOutages.TryGetValue(collection, out var outage)
            ? $"Collection {QuotedText.Whole(collection)} has been out for {FormatLengths([outage], nowUnixMs)}, "
                + "and still is."
            : "";

    private static string FormatWorkers(ImmutableArray<CollectionOutage> outages)
    {
        var workers = Wording.FormatWorkers(new SortedSet<ulong>(outages.SelectMany(outage => outage.WorkerIds)));
        var mayBeMore = outages.Any(outage => outage.WorkerIds.Length == CollectionOutage.MaxWorkers);
        return mayBeMore ? $"at least {workers}" : workers;
    }

    private static string FormatLengths(ImmutableArray<CollectionOutage> outages, long endUnixMs)
    {
        var shortest = FormatLength(endUnixMs - outages.Max(outage => outage.SinceUnixMs));
        var longest = FormatLength(endUnixMs - outages.Min(outage => outage.SinceUnixMs));
        return shortest == longest ? longest : $"{shortest} to {longest}";
    }

    private static string FormatLength(long ms) => (Math.Max(0, ms) / 1_000) switch
    {
        < 60 and var seconds => InvariantText.Of($"{seconds} s"),
        < 3_600 and var seconds => InvariantText.Of($"{seconds / 60} min {seconds % 60} s"),
        var seconds => InvariantText.Of($"{seconds / 3_600} h {seconds / 60 % 60} min"),
    };
}
