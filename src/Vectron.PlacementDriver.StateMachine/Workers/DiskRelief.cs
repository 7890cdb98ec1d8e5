using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// The replicas that were moved off a worker because its disk is full, since that disk last got emptier. A worker that
/// keeps the keys of a dropped shard gains nothing from such moves. The planning reads this record to stop them.
/// </summary>
/// <param name="Replicas">How many replicas have left.</param>
/// <param name="ExpectedMilliPercent">What they should have freed, by the estimate of their sizes.</param>
/// <param name="PeakMilliPercent">The highest disk usage at which one of them left.</param>
/// <param name="UnixMs">When the last one left, by the cluster clock.</param>
public sealed record DiskRelief(int Replicas, long ExpectedMilliPercent, int PeakMilliPercent, long UnixMs)
{
    // A store's files grow and shrink a little by themselves, so a smaller fall proves nothing.
    private const int MinFreedMilliPercent = 500;

    /// <summary>Call this just before a move takes its shard from the source's assignment list.</summary>
    internal static void RecordRelease(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        if (draft.FeatureLevel < Level13.DiskReliefs || move.Cause != MoveCause.FullDisk)
        {
            return;
        }

        if (draft.FindWorker(move.SourceId) is not { Shards.IsEmpty: false } source || !IsFull(draft, source))
        {
            return;
        }

        var used = source.Load.DiskMilliPercent;
        var earlier = source.DiskRelief ?? new DiskRelief(0, 0, 0, 0);
        var relief = new DiskRelief(
            earlier.Replicas + 1,
            earlier.ExpectedMilliPercent + new DiskEstimator(draft).GetMilliPercent(source, shard),
            Math.Max(earlier.PeakMilliPercent, used),
            draft.ClockUnixMs);
        draft.Put(source with { DiskRelief = relief });
    }

    /// <summary>Drops the record if the disk got emptier, or if the worker restarted, perhaps as a new build.</summary>
    internal static void ApplyHeartbeat(PlacementDraft draft, ulong workerId)
    {
        if (draft.FindWorker(workerId) is not { DiskRelief: { } relief } worker)
        {
            return;
        }

        var hasFreedSpace = worker.Load.DiskMilliPercent <= relief.PeakMilliPercent - MinFreedMilliPercent;
        var hasRestarted = worker.RegisteredUnixMs > relief.UnixMs;
        if (hasFreedSpace || hasRestarted || !IsFull(draft, worker))
        {
            draft.Put(worker with { DiskRelief = null });
        }
    }

    private static bool IsFull(PlacementDraft draft, Worker worker) =>
        worker.Load.DiskMilliPercent >= draft.Settings.DiskHighWaterMilliPercent;
}
