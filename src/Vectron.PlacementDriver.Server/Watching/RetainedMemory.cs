using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Sets the budget for keeping earlier states in memory, and estimates what they cost. States share their unchanged
/// parts, so an earlier state costs only the memory of the records that have been replaced since.
/// </summary>
internal static class RetainedMemory
{
    private const long MinBudgetBytes = 4 * 1024 * 1024;
    private const long BudgetBytesPerCurrentRecord = 128;

    // A record with its small arrays, and the tree nodes that lead to it.
    private const long BytesPerReplacedRecord = 768;
    private const long OverheadBytesPerState = BytesPerReplacedRecord;

    // Each version of a worker has its own arrays of indexes, loads and stopped shards.
    private const long BytesPerReplica = 48;

    /// <summary>
    /// How many bytes the watch feed or the state archive may keep. The budget grows with the state, never with time.
    /// </summary>
    public static long GetBudgetBytes(PlacementSnapshot state)
    {
        var recordCount = state.Workers.Count + state.Shards.Count;
        return MinBudgetBytes + (BudgetBytesPerCurrentRecord * recordCount);
    }

    /// <summary>The bytes of the records that a change has replaced.</summary>
    public static long Estimate(StateChanges changes)
    {
        var workerBytes = 0L;
        foreach (var change in changes.Workers)
        {
            // A worker that was just added has no earlier version, so its new version is counted.
            var worker = change.Before ?? change.After!;
            workerBytes += EstimateWorker(worker);
        }

        var otherRecordCount = changes.Count - changes.Workers.Length;
        return OverheadBytesPerState + workerBytes + (BytesPerReplacedRecord * otherRecordCount);
    }

    /// <summary>The bytes of one version of a worker.</summary>
    public static long EstimateWorker(Worker worker) =>
        BytesPerReplacedRecord + (BytesPerReplica * worker.Shards.Count);
}
