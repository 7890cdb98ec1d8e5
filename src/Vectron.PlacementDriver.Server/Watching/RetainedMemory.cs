using System.Collections.Immutable;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Sets the budget for keeping earlier states in memory, and estimates what they cost. States share their unchanged
/// parts, so an earlier state costs only the memory of the records that have been replaced since.
/// </summary>
internal static class RetainedMemory
{
    private const long MinBudgetBytes = 4 * 1024 * 1024;
    private const long BudgetBytesPerCurrentRecord = 128;

    // A step of the feed, with its lists and its empty messages.
    private const long BytesPerChangeSet = 1_536;

    // A state's own fields, and its parts of a bounded size, such as the pauses and the freeze.
    private const long BytesPerState = 4_096;

    /// <summary>
    /// How many bytes the watch feed or the state archive may keep. The budget grows with the state, never with time.
    /// </summary>
    public static long GetBudgetBytes(PlacementSnapshot state)
    {
        var recordCount = state.Workers.Count + state.Shards.Count;
        return MinBudgetBytes + (BudgetBytesPerCurrentRecord * recordCount);
    }

    /// <summary>
    /// Returns a state without the parts that no estimate here counts. Routes and explanations of shards do not need
    /// them, except for the history, which the current state has too.
    /// </summary>
    public static PlacementSnapshot Trim(PlacementSnapshot state)
    {
        var empty = PlacementSnapshot.Empty;
        return state with
        {
            History = empty.History,
            LastingHistory = empty.LastingHistory,
            OpenOutages = empty.OpenOutages,
            SettingsHistory = empty.SettingsHistory,
            Idempotency = empty.Idempotency,
            IncomingBackup = null,
            Revocations = null,
            PoolMembers = empty.PoolMembers,
            AbsentWorkers = empty.AbsentWorkers,
            WorkerIdsByRaftAddress = empty.WorkerIdsByRaftAddress,
            Rerankers = empty.Rerankers,
            RerankerIdsByGrpcAddress = empty.RerankerIdsByGrpcAddress,
        };
    }

    /// <summary>The bytes of a trimmed state apart from the records that <see cref="StateChanges"/> lists.</summary>
    public static long EstimateRest(PlacementSnapshot state)
    {
        var idCount = (state.ReservedWorkerIds?.Length ?? 0) + (2 * state.SkippedShardIds.Length);
        return BytesPerState + (sizeof(ulong) * idCount);
    }

    /// <summary>The bytes of the records that a change has replaced.</summary>
    public static long Estimate(StateChanges changes) => BytesPerChangeSet
        + Sum(changes.Workers, RecordSize.Of)
        + Sum(changes.Shards, RecordSize.Of)
        + Sum(changes.Collections, RecordSize.Of)
        + Sum(changes.Peers, RecordSize.Of);

    // A record that was just added has no earlier version, so its new version is counted.
    private static long Sum<T>(ImmutableArray<EntityChange<T>> changes, Func<T, long> getBytes)
        where T : class
    {
        var bytes = 0L;
        foreach (var change in changes)
        {
            bytes += getBytes(change.Before ?? change.After!);
        }

        return bytes;
    }
}
