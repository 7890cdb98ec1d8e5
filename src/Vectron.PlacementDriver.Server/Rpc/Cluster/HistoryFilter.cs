using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.History;
using HistoryEntry = Vectron.PlacementDriver.StateMachine.History.HistoryEntry;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Selects the history entries that an operator asked for.</summary>
internal sealed record HistoryFilter(
    ulong? WorkerId, ulong ShardId, string Collection, HistorySubject? Subject, long AfterRevision, int Limit)
{
    // Equals the highest value of the setting history_kept, so that one request can return the whole history.
    private const int MaxEntries = 100_000;
    private const int DefaultEntries = 100;

    private bool OnlyChanges { get; init; }

    private long SinceUnixMs { get; init; }

    /// <summary>Validates a request and creates a filter from it.</summary>
    public static HistoryFilter Of(GetHistoryRequest request)
    {
        var validator = new RequestValidator();
        var workerId = validator.ParseOptionalWorkerId(request.WorkerId);
        validator.RequireNonNegative("after_revision", request.AfterRevision);
        validator.RequireNonNegative("since_unix_ms", request.SinceUnixMs);
        validator.EnsureValid();
        if (request.Limit is < 0 or > MaxEntries)
        {
            throw RpcStatus.InvalidArgument($"limit {request.Limit} must be from 0 to {MaxEntries}");
        }

        var subject = ParseSubject(request.Subject);
        var limit = request.Limit == 0 ? DefaultEntries : request.Limit;
        return new HistoryFilter(workerId, request.ShardId, request.Collection, subject, request.AfterRevision, limit)
        {
            OnlyChanges = request.OnlyChanges,
            SinceUnixMs = request.SinceUnixMs,
        };
    }

    /// <summary>Returns the most recent matching entries, in chronological order.</summary>
    public GetHistoryResponse Apply(HistoryLedger history)
    {
        var matching = history.Entries.Where(Matches).ToList();
        var oldest = history.Entries.FirstOrDefault();
        var response = new GetHistoryResponse
        {
            More = matching.Count > Limit,
            OldestRevision = oldest?.Revision ?? 0,
            OldestUnixMs = oldest?.UnixMs ?? 0,
            ChangeKindsKnown = !history.Entries.Any(
                entry => entry.UnixMs >= SinceUnixMs && entry.FindChangeKind() is null),
        };
        response.Entries.AddRange(matching.TakeLast(Limit).Select(Describe));
        return response;
    }

    // A criterion that is 0, empty or null matches every entry.
    private bool Matches(HistoryEntry entry)
    {
        if (entry.Revision <= AfterRevision || entry.UnixMs < SinceUnixMs)
        {
            return false;
        }

        if (OnlyChanges && string.IsNullOrEmpty(entry.FindChangeKind()))
        {
            return false;
        }

        var matchesWorker = WorkerId is null || entry.WorkerId == WorkerId;
        var matchesShard = ShardId == 0 || entry.ShardId == ShardId;
        var matchesCollection = Collection.Length == 0 || entry.Collection == Collection;
        var matchesSubject = Subject is null || entry.Subject == Subject;
        return matchesWorker && matchesShard && matchesCollection && matchesSubject;
    }

    private static Protocol.Admin.V1.HistoryEntry Describe(HistoryEntry entry) => new()
    {
        Revision = entry.Revision,
        UnixMs = entry.UnixMs,
        Subject = GetSubjectName(entry.Subject),
        WorkerId = entry.WorkerId,
        ShardId = entry.ShardId,
        Collection = entry.Collection,
        Text = entry.Text,
        ChangeKind = entry.FindChangeKind() ?? "",
        By = entry.By ?? "",
    };

    private static HistorySubject? ParseSubject(string name)
    {
        if (name.Length == 0)
        {
            return null;
        }

        foreach (var subject in Enum.GetValues<HistorySubject>())
        {
            if (GetSubjectName(subject) == name)
            {
                return subject;
            }
        }

        var validNames = string.Join(", ", Enum.GetValues<HistorySubject>().Select(GetSubjectName));
        throw RpcStatus.InvalidArgument($"subject '{name}' must be one of {validNames}");
    }

    private static string GetSubjectName(HistorySubject subject) => subject switch
    {
        HistorySubject.Worker => "worker",
        HistorySubject.Collection => "collection",
        HistorySubject.Move => "move",
        HistorySubject.Scheduling => "scheduling",
        _ => "cluster",
    };
}
