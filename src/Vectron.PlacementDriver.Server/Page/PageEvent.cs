using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.StateMachine.History;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>An entry of the history, as the page shows it.</summary>
/// <param name="Revision">The revision of the event.</param>
/// <param name="At">The time of the event, in Unix milliseconds by the cluster clock.</param>
/// <param name="Kind">The kind of subject: worker, collection, move, scheduling, cluster, outage or settings.</param>
/// <param name="Text">A description of the event.</param>
/// <param name="By">Who asked for it; null or empty if nobody did, or if that was not recorded.</param>
internal sealed record PageEvent(long Revision, long At, string Kind, string Text, string? By)
{
    /// <summary>The id of the shard or worker, or else the name of the collection, that the event links to.</summary>
    public string? Subject { get; init; }

    /// <summary>All collections of an outage whose text names only some; otherwise null.</summary>
    public IReadOnlyList<string>? Collections { get; init; }

    /// <summary>The shards that the event has put in the place of another; null for none.</summary>
    public IReadOnlyList<ulong>? Successors { get; init; }

    /// <summary>Describes an entry of the history.</summary>
    public static PageEvent Of(HistoryEntry entry) =>
        new(entry.Revision, entry.UnixMs, EventText.NameSubject(entry.Subject), EventText.WithWholeNames(entry),
            entry.By)
        {
            Collections = entry.Outages is { Length: > EventText.MaxNames } outages
                ? [.. outages.Select(outage => outage.Name)]
                : null,
            Successors = EventSubjects.FindSuccessors(entry).ToArray() is [_, ..] ids ? ids : null,
            Subject = entry switch
            {
                { Subject: HistorySubject.Move, ShardId: not 0 } => $"{entry.ShardId}",
                { Subject: HistorySubject.Worker, WorkerId: not 0 } => $"{entry.WorkerId}",
                { Subject: HistorySubject.Collection } => entry.Collection,
                _ => null,
            },
        };
}
