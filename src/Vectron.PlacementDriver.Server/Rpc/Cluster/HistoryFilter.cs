using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Validation;
using HistoryEntry = Vectron.PlacementDriver.StateMachine.History.HistoryEntry;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Selects the history entries that an operator asked for.</summary>
internal sealed record HistoryFilter(HistoryQuery Query, bool OnlyChanges, int Limit)
{
    // Equals the highest value of the setting history_kept.
    private const int MaxEntries = 100_000;
    private const int DefaultEntries = 100;

    /// <summary>Validates a request and creates a filter from it.</summary>
    public static HistoryFilter Of(GetHistoryRequest request)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseOptionalWorkerId(request.WorkerId);
        validator.RequireNonNegative("after_revision", request.AfterRevision);
        validator.RequireNonNegative("since_unix_ms", request.SinceUnixMs);
        validator.RequireNonNegative("until_unix_ms", request.UntilUnixMs);
        validator.EnsureValid();
        if (request.Limit is < 0 or > MaxEntries)
        {
            throw RpcStatus.InvalidArgument($"limit {request.Limit} must be from 0 to {MaxEntries}");
        }

        if (TextRule.Validate("by", request.By) is { } error)
        {
            throw RpcStatus.InvalidArgument(error);
        }

        var query = new HistoryQuery
        {
            WorkerId = workerId,
            ShardId = request.ShardId,
            Collection = request.Collection,
            Subject = ParseSubject(request.Subject),
            AfterRevision = request.AfterRevision,
            SinceUnixMs = request.SinceUnixMs,
            UntilUnixMs = request.UntilUnixMs,
            By = request.By,
        };
        return new HistoryFilter(query, request.OnlyChanges, request.Limit == 0 ? DefaultEntries : request.Limit);
    }

    /// <summary>Returns the most recent matching entries, in chronological order.</summary>
    public GetHistoryResponse Apply(PlacementSnapshot state, long nowUnixMs)
    {
        var newest = Query.Run(state)
            .Where(entry => !OnlyChanges || !string.IsNullOrEmpty(entry.FindChangeKind()))
            .Take(Limit + 1)
            .ToList();
        var oldest = state.History.Entries.FirstOrDefault();
        var oldestLasting = state.LastingHistory.Entries.FirstOrDefault();
        return new GetHistoryResponse
        {
            Entries = { newest.Take(Limit).Reverse().Select(Describe) },
            More = newest.Count > Limit,
            OldestRevision = oldest?.Revision ?? 0,
            OldestUnixMs = oldest?.UnixMs ?? 0,
            OldestLastingRevision = oldestLasting?.Revision ?? 0,
            OldestLastingUnixMs = oldestLasting?.UnixMs ?? 0,
            NamesDroppedUnixMs = Query.FindNamelessOutage(state)?.UnixMs ?? 0,
            OpenOutage = EventText.DescribeOpenOutage(state, Query.Collection, nowUnixMs),
            ChangeKindsKnown = !state.History.Entries.Any(
                entry => entry.UnixMs >= Query.SinceUnixMs && entry.FindChangeKind() is null),
        };
    }

    private static Protocol.Admin.V1.HistoryEntry Describe(HistoryEntry entry) => new()
    {
        Revision = entry.Revision,
        UnixMs = entry.UnixMs,
        Subject = EventText.NameSubject(entry.Subject),
        WorkerId = entry.WorkerId,
        ShardId = entry.ShardId,
        Collection = entry.Collection,
        Text = EventText.Of(entry),
        ChangeKind = entry.FindChangeKind() ?? "",
        By = entry.By ?? "",
        Outages =
        {
            (entry.Outages ?? []).Select(outage => new Protocol.Admin.V1.CollectionOutage
            {
                Collection = outage.Name,
                SinceUnixMs = outage.SinceUnixMs,
                UntilUnixMs = EventText.EndsOutage(entry) ? entry.UnixMs : 0,
                ReadsFail = outage.ReadsFail,
                WorkerIds = { outage.WorkerIds },
            }),
        },
    };

    private static HistorySubject? ParseSubject(string name)
    {
        if (name.Length == 0)
        {
            return null;
        }

        foreach (var subject in Enum.GetValues<HistorySubject>())
        {
            if (EventText.NameSubject(subject) == name)
            {
                return subject;
            }
        }

        var validNames = string.Join(", ", Enum.GetValues<HistorySubject>().Select(EventText.NameSubject));
        throw RpcStatus.InvalidArgument($"subject '{name}' must be one of {validNames}");
    }
}
