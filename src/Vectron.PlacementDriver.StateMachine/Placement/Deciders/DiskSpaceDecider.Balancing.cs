using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

// Keeps balancing away from disks that are nearly full, or were full recently.
internal sealed partial class DiskSpaceDecider
{
    /// <summary>
    /// Computes the value of <see cref="Worker.DiskWasFull"/> after a heartbeat. The flag is set at the high-water
    /// mark, and stays set until the disk usage falls below half of that mark.
    /// </summary>
    public static bool ComputeDiskWasFull(IPlacementState state, Worker worker, int usedMilliPercent)
    {
        if (state.FeatureLevel < Level3.PlacementFixes)
        {
            return false;
        }

        var highWaterMark = state.Settings.DiskHighWaterMilliPercent;
        var threshold = worker.DiskWasFull == true ? highWaterMark / 2 : highWaterMark;
        return usedMilliPercent >= threshold;
    }

    /// <summary>Whether a worker's disk is too full for any further balancing move.</summary>
    public static bool IsTooFullToBalance(PlacementContext context, Worker worker)
    {
        var state = context.State;
        if (state.FeatureLevel < Level3.PlacementFixes)
        {
            return false;
        }

        if (worker.Load.DiskMilliPercent >= GetLimitMilliPercent(state, MoveKind.Rebalance))
        {
            return true;
        }

        // A disk that was recently full gets one replica at a time, and only if an average replica still fits.
        return worker.DiskWasFull == true && !HasRoomForAverageReplica(context, worker);
    }

    private static bool HasRoomForAverageReplica(PlacementContext context, Worker worker)
    {
        // The reported disk usage does not yet show the effect of a move in progress, so assume the worst.
        if (context.InFlight.CountForWorker(worker.Id) > 0)
        {
            return false;
        }

        if (worker.Shards.IsEmpty)
        {
            return true;
        }

        long usedMilliPercent = worker.Load.DiskMilliPercent;
        var averageReplicaMilliPercent = usedMilliPercent / worker.Shards.Count;
        return usedMilliPercent + averageReplicaMilliPercent < context.State.Settings.DiskHighWaterMilliPercent;
    }
}
