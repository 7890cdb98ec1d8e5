using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using HistoryEntry = Vectron.PlacementDriver.Domain.History.HistoryEntry;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Selects the history entries that an operator asked for.</summary>
internal sealed record HistoryFilter(
    ulong WorkerId, ulong ShardId, string Collection, HistorySubject? Subject, long AfterRevision, int Limit)
{
    // Equals the highest value of the setting history_kept, so that one request can return the whole history.
    private const int MaxEntries = 100_000;
    private const int DefaultEntries = 100;

    /// <summary>Validates a request and creates a filter from it.</summary>
    public static HistoryFilter Of(GetHistoryRequest request)
    {
        var validator = new RequestValidator();
        var workerId = request.WorkerId.Length == 0 ? 0 : validator.ParseWorkerId(request.WorkerId);
        validator.RequireNonNegative("after_revision", request.AfterRevision);
        validator.EnsureValid();
        if (request.Limit is < 0 or > MaxEntries)
        {
            throw RpcStatus.InvalidArgument($"limit {request.Limit} must be from 0 to {MaxEntries}");
        }

        return new HistoryFilter(
            workerId,
            request.ShardId,
            request.Collection,
            ParseSubject(request.Subject),
            request.AfterRevision,
            request.Limit == 0 ? DefaultEntries : request.Limit);
    }

    /// <summary>Returns the most recent matching entries, in chronological order.</summary>
    public GetHistoryResponse Apply(HistoryLedger history)
    {
        var matching = history.Entries.Where(Matches).ToList();
        var response = new GetHistoryResponse { More = matching.Count > Limit };
        response.Entries.AddRange(matching.Skip(Math.Max(0, matching.Count - Limit)).Select(entry => new Protocol.Admin.V1.HistoryEntry
        {
            Revision = entry.Revision,
            UnixMs = entry.UnixMs,
            Subject = GetSubjectName(entry.Subject),
            WorkerId = entry.WorkerId,
            ShardId = entry.ShardId,
            Collection = entry.Collection,
            Text = entry.Text,
        }));
        return response;
    }

    // A criterion that is 0, empty or null matches every entry.
    private bool Matches(HistoryEntry entry) =>
        entry.Revision > AfterRevision
        && (WorkerId == 0 || entry.WorkerId == WorkerId)
        && (ShardId == 0 || entry.ShardId == ShardId)
        && (Collection.Length == 0 || entry.Collection == Collection)
        && (Subject is null || entry.Subject == Subject);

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

        throw RpcStatus.InvalidArgument(
            $"subject '{name}' must be one of {string.Join(", ", Enum.GetValues<HistorySubject>().Select(GetSubjectName))}");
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
