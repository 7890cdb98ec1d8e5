using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// The outcomes of a history's writes according to the committed log. Used to resolve unknown outcomes, to order the
/// writes, and to verify the responses that clients received.
/// </summary>
/// <param name="writesByKey">Maps idempotency keys to writes. Contains every applied or refused write.</param>
public sealed class CommittedLog(IReadOnlyDictionary<string, CommittedWrite> writesByKey)
{
    /// <summary>
    /// Reads the data directory of a stopped node. The order and outcomes of writes come from the idempotency keys in
    /// the state, so they also cover compacted entries. Log indexes are known only for entries that are still in the
    /// log. This method requires that no idempotency key has expired.
    /// </summary>
    /// <param name="directory">The folder <c>node-&lt;id&gt;</c>.</param>
    /// <param name="appliedIndex">An index that all nodes had applied after the last call of the history.</param>
    /// <param name="toClientResult">
    /// Converts a key and its command's outcome into the result that a client would see. The response is null if the
    /// outcome does not contain one.
    /// </param>
    public static async Task<CommittedLog> ReadAsync(
        string directory, long appliedIndex, Func<string, CommandOutcome, (Outcome Outcome, string? Answer)> toClientResult)
    {
        var logIndexesByKey = new Dictionary<string, long>(StringComparer.Ordinal);
        var contents = await OfflineDirectory.ReadAsync(directory, appliedIndex, withUncommitted: true, CancellationToken.None, (entryIndex, batch) =>
        {
            foreach (var key in batch.Proposals.Select(proposal => proposal.Key?.Value).OfType<string>())
            {
                _ = logIndexesByKey.TryAdd(key, entryIndex);
            }
        });
        var ledger = contents.State.Idempotency;
        if (logIndexesByKey.Keys.FirstOrDefault(key => !ledger.ByKey.ContainsKey(key)) is { } expiredKey)
        {
            throw new InvalidOperationException($"the idempotency key {expiredKey} has expired, so the cluster's log cannot be used to check the history");
        }

        return new CommittedLog(ledger.KeysOldestFirst.Select((key, position) =>
        {
            var (outcome, response) = toClientResult(key, ledger.ByKey[key].Outcome);
            return (key, Write: new CommittedWrite(position, logIndexesByKey.TryGetValue(key, out var entryIndex) ? entryIndex : null, outcome, response));
        }).ToDictionary(item => item.key, item => item.Write, StringComparer.Ordinal));
    }

    /// <summary>
    /// Assigns log positions to writes, resolves unknown outcomes, and finds responses that contradict the log.
    /// </summary>
    /// <returns>
    /// The updated history, the number of unknown outcomes that were resolved, and a description of each contradiction.
    /// In the updated history, every write with an idempotency key has a known outcome.
    /// </returns>
    public (ImmutableArray<Operation> History, int ResolvedCount, ImmutableArray<string> Contradictions) ResolveOutcomes(IEnumerable<Operation> history)
    {
        var contradictions = ImmutableArray.CreateBuilder<string>();
        var resolvedCount = 0;
        var resolvedHistory = history.Select(operation =>
        {
            if (operation.IdempotencyKey is not { } key)
            {
                return operation;
            }

            var write = writesByKey.GetValueOrDefault(key);
            if (FindContradiction(operation, write) is { } contradiction)
            {
                contradictions.Add(contradiction);
            }

            resolvedCount += operation.Outcome == Outcome.Unknown ? 1 : 0;
            return (operation.Outcome, write) switch
            {
                (Outcome.Unknown, { Outcome: Outcome.Ok }) => operation with { Outcome = Outcome.Ok, Response = write.Response ?? string.Empty, LogPosition = write.Position },
                (Outcome.Unknown, _) => operation with { Outcome = Outcome.Failed },
                (Outcome.Ok, _) => operation with { LogPosition = write?.Position },
                _ => operation,
            };
        }).ToImmutableArray();
        contradictions.AddRange(MonotonicityCheck.FindViolations(resolvedHistory.Where(item => item.LogPosition is not null), item => (ulong)item.LogPosition!.Value)
            .Select(pair => $"{pair.Earlier} ended before {pair.Later} began, but the log has them in the opposite order"));
        return (resolvedHistory, resolvedCount, contradictions.ToImmutable());
    }

    private static string? FindContradiction(Operation reported, CommittedWrite? write) => (reported.Outcome, write) switch
    {
        (Outcome.Ok, null) => $"{reported} was acknowledged, but it is not in the log",
        (Outcome.Ok, { Outcome: not Outcome.Ok }) => $"{reported} was acknowledged, but the log records it as refused {DescribePosition(write)}",
        (Outcome.Ok, { Response: { } response }) when response != reported.Response => $"{reported} differs from the response {response}, which the log holds {DescribePosition(write)}",
        (Outcome.Failed, { Outcome: Outcome.Ok }) => $"{reported} was reported as not written, but the log holds it {DescribePosition(write)}",
        _ => null,
    };

    // A write has no index if its log entry was compacted into the log's snapshot.
    private static string DescribePosition(CommittedWrite write) => write.Index is { } index
        ? string.Create(CultureInfo.InvariantCulture, $"at index {index}")
        : "before its snapshot";
}
