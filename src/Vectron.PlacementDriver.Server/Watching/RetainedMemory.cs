using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Estimates the memory that a node needs to keep earlier states. States share their unchanged parts, so an earlier
/// state costs only the memory of the records that have been replaced since.
/// </summary>
internal static class RetainedMemory
{
    private const long MinBudgetBytes = 4 << 20;
    private const int BudgetBytesPerRecord = 128;

    // A record with its small arrays, and the tree nodes that lead to it.
    private const int BytesPerRecord = 768;

    // Each version of a worker has its own arrays of indexes, loads and stopped shards.
    private const int BytesPerReplica = 48;

    /// <summary>
    /// How many bytes the watch feed or the state archive may keep. The budget grows with the state, never with time.
    /// </summary>
    public static long GetBudgetBytes(PlacementSnapshot state) => MinBudgetBytes + ((long)BudgetBytesPerRecord * (state.Workers.Count + state.Shards.Count));

    /// <summary>The bytes of the records that a change has replaced.</summary>
    public static long Estimate(StateChanges changes)
    {
        // Workers vary in size. Every other changed record has a fixed cost, and one record is added as overhead.
        var otherRecordCount = 1 + changes.Count - changes.Workers.Length;
        var workerBytes = changes.Workers.Sum(change => Estimate((change.Before ?? change.After)!));
        return ((long)BytesPerRecord * otherRecordCount) + workerBytes;
    }

    /// <summary>The bytes of one version of a worker.</summary>
    public static long Estimate(Worker worker) => BytesPerRecord + ((long)BytesPerReplica * worker.Shards.Count);
}
