using System.Globalization;
using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Validation;
using HistoryEntry = Vectron.PlacementDriver.StateMachine.History.HistoryEntry;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A question of the Activity view: the filters of <c>history</c>, a text to find, and a position.</summary>
/// <param name="Query">The filters.</param>
/// <param name="Text">A part of the event's text, caller or collections, in any case.</param>
/// <param name="Kind">The kind of change, such as "collection-deleted"; empty for any event.</param>
/// <param name="FromRevision">The newest revision to show.</param>
/// <param name="Skipped">How many matches of that revision earlier pages have shown.</param>
internal sealed record ActivitySearch(HistoryQuery Query, string Text, string Kind, long FromRevision, long Skipped)
{
    /// <summary>Reads the parameters of a request.</summary>
    /// <exception cref="Grpc.Core.RpcException">A parameter is invalid.</exception>
    public static ActivitySearch Parse(IQueryCollection parameters)
    {
        var isWholeName = Read("whole").Length > 0;
        var request = new GetHistoryRequest
        {
            WorkerId = Read("worker"),
            ShardId = (ulong)ParseNumber("shard", Read("shard")),
            Collection = isWholeName ? Read("collection") : Read("collection").Trim(),
            Subject = Read("subject"),
            By = Read("by"),
            SinceUnixMs = ParseNumber("since", Read("since")),
            UntilUnixMs = ParseNumber("until", Read("until")),
        };
        var (revision, skipped) = Read("from").Split('-', 2) is [var first, var second]
            ? (ParseNumber("from", first), ParseNumber("from", second))
            : (long.MaxValue, 0);
        var query = HistoryFilter.Of(request).Query with { IsPartOfName = !isWholeName };
        return new ActivitySearch(query, Read("find").Trim(), Read("kind"), revision, skipped);

        string Read(string name)
        {
            var value = parameters[name].ToString();
            return TextRule.Validate(name, value) is { } error ? throw RpcStatus.InvalidArgument(error) : value;
        }
    }

    /// <summary>Finds one page of events.</summary>
    public PageActivity Run(PlacementSnapshot state)
    {
        var found = Query.Run(state)
            .SkipWhile(entry => entry.Revision > FromRevision)
            .Where(Matches)
            .Where((entry, position) => entry.Revision < FromRevision || position >= Skipped)
            .Take(PageHistory.MaxEvents + 1)
            .ToList();
        return new PageActivity(
            [.. found.Take(PageHistory.MaxEvents).Select(KeepFoundNames).Select(PageEvent.Of)],
            FindOlder(found),
            CompleteSince: state.History.Entries.FirstOrDefault()?.UnixMs ?? 0,
            LastingSince: state.LastingHistory.Entries.FirstOrDefault()?.UnixMs ?? 0,
            NamesDroppedAt: Query.FindNamelessOutage(state)?.UnixMs ?? 0,
            EventText.DescribeOpenOutage(state, Query.Collection, state.ClockUnixMs));
    }

    private static long ParseNumber(string name, string text)
    {
        if (text.Length == 0)
        {
            return 0;
        }

        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw RpcStatus.InvalidArgument($"{name} '{text}' must be a whole number");
    }

    // One revision can have more events than a page, so the position also counts within it.
    private string? FindOlder(List<HistoryEntry> found)
    {
        if (found.Count <= PageHistory.MaxEvents)
        {
            return null;
        }

        var revision = found[^1].Revision;
        var shown = found.Count(entry => entry.Revision == revision) - 1 + (revision == FromRevision ? Skipped : 0);
        return string.Create(CultureInfo.InvariantCulture, $"{revision}-{shown}");
    }

    private bool Matches(HistoryEntry entry)
    {
        if (Kind.Length > 0 && entry.FindChangeKind() != Kind)
        {
            return false;
        }

        return Text.Length == 0
            || HasText(entry.By ?? "")
            || HasText(entry.Collection)
            || HasText(EventText.WithWholeNames(entry))
            || (entry.Outages ?? []).Any(outage => HasText(outage.Name));
    }

    // The text of an outage has room for only a few names, which must be those that were searched for.
    private HistoryEntry KeepFoundNames(HistoryEntry entry) =>
        entry.Outages?.RemoveAll(outage => !HasText(outage.Name)) is { IsEmpty: false } found
            ? entry with { Outages = found }
            : entry;

    private bool HasText(string text) => text.Contains(Text, StringComparison.OrdinalIgnoreCase);
}
