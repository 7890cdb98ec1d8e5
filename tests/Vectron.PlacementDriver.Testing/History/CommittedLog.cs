using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication.Offline;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// The outcomes of a history's writes according to the committed log. Used to resolve unknown outcomes, to order the
/// writes, and to verify the answers that clients received.
/// </summary>
/// <param name="writes">Every write that was ever applied or refused, by idempotency key.</param>
public sealed class CommittedLog(IReadOnlyDictionary<string, CommittedWrite> writes)
{
    /// <summary>
    /// Reads the data directory of a stopped node. The order and outcomes of writes come from the idempotency keys in
    /// the state, so they include compacted entries. Log indexes are known only for the remaining entries. No
    /// idempotency key may have expired.
    /// </summary>
    /// <param name="directory">The folder <c>node-&lt;id&gt;</c>.</param>
    /// <param name="index">An index that all nodes had applied after the last call of the history.</param>
    /// <param name="answer">
    /// Converts a key and its command's outcome into the result that a client would see. The answer is null if there is
    /// none.
    /// </param>
    public static async Task<CommittedLog> ReadAsync(
        string directory, long index, Func<string, CommandOutcome, (Outcome Outcome, string? Answer)> answer)
    {
        var indexes = new Dictionary<string, long>(StringComparer.Ordinal);
        var read = await OfflineDirectory.ReadAsync(directory, index, withUncommitted: true, CancellationToken.None, (entryIndex, batch) =>
        {
            foreach (var key in batch.Proposals.Select(proposal => proposal.Key?.Value).OfType<string>())
            {
                _ = indexes.TryAdd(key, entryIndex);
            }
        });
        var ledger = read.State.Idempotency;
        if (indexes.Keys.FirstOrDefault(key => !ledger.ByKey.ContainsKey(key)) is { } forgotten)
        {
            throw new InvalidOperationException($"the cluster has forgotten the idempotency key {forgotten}: its log cannot be used to check the history");
        }

        return new CommittedLog(ledger.InOrder.Select((key, position) =>
        {
            var (outcome, reported) = answer(key, ledger.ByKey[key].Outcome);
            return (key, Write: new CommittedWrite(position, indexes.TryGetValue(key, out var entryIndex) ? entryIndex : null, outcome, reported));
        }).ToDictionary(each => each.key, each => each.Write, StringComparer.Ordinal));
    }

    /// <summary>
    /// Assigns log positions to writes, resolves unknown outcomes, and finds answers that contradict the log.
    /// </summary>
    /// <returns>
    /// The history with the outcomes of all keyed writes resolved, the number of outcomes that were unknown, and a
    /// description of each contradiction.
    /// </returns>
    public (ImmutableArray<Operation> History, int Settled, ImmutableArray<string> Contradictions) Settle(IEnumerable<Operation> history)
    {
        var contradictions = ImmutableArray.CreateBuilder<string>();
        var settled = 0;
        var resolved = history.Select(operation =>
        {
            if (operation.IdempotencyKey is not { } key)
            {
                return operation;
            }

            var write = writes.GetValueOrDefault(key);
            if (FindContradiction(operation, write) is { } contradiction)
            {
                contradictions.Add(contradiction);
            }

            settled += operation.Outcome == Outcome.Unknown ? 1 : 0;
            return (operation.Outcome, write) switch
            {
                (Outcome.Unknown, { Outcome: Outcome.Ok }) => operation with { Outcome = Outcome.Ok, Answer = write.Answer ?? string.Empty, Position = write.Position },
                (Outcome.Unknown, _) => operation with { Outcome = Outcome.Failed },
                (Outcome.Ok, _) => operation with { Position = write?.Position },
                _ => operation,
            };
        }).ToImmutableArray();
        contradictions.AddRange(MonotoneCheck.Run(resolved.Where(each => each.Position is not null), each => (ulong)each.Position!.Value)
            .Select(pair => $"{pair.Earlier} ended before {pair.Lower} began, but the log has them in the opposite order"));
        return (resolved, settled, contradictions.ToImmutable());
    }

    private static string? FindContradiction(Operation reported, CommittedWrite? write) => (reported.Outcome, write) switch
    {
        (Outcome.Ok, null) => $"{reported} was acknowledged, but the log does not hold it",
        (Outcome.Ok, { Outcome: not Outcome.Ok }) => $"{reported} was acknowledged, but refused by the log {DescribePosition(write)}",
        (Outcome.Ok, { Answer: { } answer }) when answer != reported.Answer => $"{reported} differs from the answer {answer}, which the log holds {DescribePosition(write)}",
        (Outcome.Failed, { Outcome: Outcome.Ok }) => $"{reported} was reported as not written, but the log holds it {DescribePosition(write)}",
        _ => null,
    };

    private static string DescribePosition(CommittedWrite write) => write.Index is { } index
        ? string.Create(CultureInfo.InvariantCulture, $"at index {index}")
        : "before its snapshot";
}
