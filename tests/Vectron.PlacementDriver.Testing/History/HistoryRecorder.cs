using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;

namespace Vectron.PlacementDriver.Testing.History;

/// <summary>
/// Records clients' calls and their results. All timestamps come from the same monotonic clock. Thread-safe.
/// </summary>
public sealed class HistoryRecorder
{
    private readonly ConcurrentDictionary<int, Operation> operations = [];
    private int lastId;

    /// <summary>All calls so far. Those in progress have an unknown outcome.</summary>
    public ImmutableArray<Operation> Operations => [.. operations.Values.OrderBy(operation => operation.StartTimestamp)];

    /// <summary>The number of calls that received a response.</summary>
    public int SuccessfulCallCount => operations.Values.Count(operation => operation.Outcome == Outcome.Ok);

    /// <summary>Records the start of a call as a new <see cref="Operation"/>.</summary>
    /// <param name="client">The calling client.</param>
    /// <param name="key">The part of the state that the call affects.</param>
    /// <param name="operationName">The name of the operation.</param>
    /// <param name="argument">The operation's argument.</param>
    /// <param name="idempotencyKey">Identifies the write in the log; null for a read.</param>
    public RecordedCall Begin(int client, string key, string operationName, string argument, string? idempotencyKey = null)
    {
        var id = Interlocked.Increment(ref lastId);
        operations[id] = new Operation(
            id, client, key, operationName, argument, string.Empty, Stopwatch.GetTimestamp(), Operation.Never, Outcome.Unknown)
        {
            IdempotencyKey = idempotencyKey,
        };
        return new RecordedCall(this, id);
    }

    internal void Finish(int id, Outcome outcome, string response) => operations[id] = operations[id] with
    {
        Outcome = outcome,
        Response = response,
        EndTimestamp = outcome == Outcome.Unknown ? Operation.Never : Stopwatch.GetTimestamp(),
    };
}
