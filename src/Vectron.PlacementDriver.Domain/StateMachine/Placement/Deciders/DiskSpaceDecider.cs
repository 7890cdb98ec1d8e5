using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects a move that would fill the target's disk, counting the replicas that are already being moved there.</summary>
/// <remarks>
/// <para>A replica's size on disk is not known exactly. <see cref="ReplicaSize"/> has the reported size, which is a
/// lower bound, and an estimate. A move is rejected if even the lower bound does not fit. If only the estimate does not
/// fit, the move waits for earlier moves to the same worker. The disk usage then shows how much space they took.</para>
/// <para>Balancing has stricter rules, because it must not refill a worker whose replicas were moved away to free
/// space. It stops at a lower disk usage than other moves do. If the disk was full before, balancing also stops when
/// one more replica of average size would fill the disk again.</para>
/// </remarks>
internal sealed class DiskSpaceDecider : IDecider
{
    private const int BalancingMarginMilliPercent = 5_000;
    private const int WholeDiskMilliPercent = 100_000;

    /// <inheritdoc/>
    public string Name => "disk-space";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersWithoutSpace.With();

    /// <summary>
    /// Computes the new value of <see cref="Worker.DiskWasFull"/> from the reported disk usage. The flag is set at the
    /// high-water mark, and stays set until the usage falls below half of that mark.
    /// </summary>
    public static bool ComputeDiskWasFull(IPlacementState state, Worker worker, int usedMilliPercent)
    {
        if (state.FeatureLevel < FeatureLevels.PlacementFixes)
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
        long usedMilliPercent = worker.Load.DiskMilliPercent;
        if (state.FeatureLevel < FeatureLevels.PlacementFixes)
        {
            return false;
        }

        if (usedMilliPercent >= GetLimitMilliPercent(state, MoveKind.Rebalance))
        {
            return true;
        }

        if (worker.DiskWasFull != true)
        {
            return false;
        }

        // If the disk was full before, balancing adds only one replica at a time, because the reported disk usage does
        // not yet show the effect of a move in progress.
        if (context.InFlight.CountForWorker(worker.Id) > 0)
        {
            return true;
        }

        if (worker.Shards.IsEmpty)
        {
            return false;
        }

        var averageReplicaMilliPercent = usedMilliPercent / worker.Shards.Count;
        return usedMilliPercent + averageReplicaMilliPercent >= state.Settings.DiskHighWaterMilliPercent;
    }

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var context = request.Context;
        if (context.State.FeatureLevel < FeatureLevels.PlacementFixes)
        {
            return Verdict.Yes;
        }

        if (request.Kind is not { } kind)
        {
            // The request is for a new shard, not for a move.
            return Verdict.Yes;
        }

        if (kind == MoveKind.Rebalance && IsTooFullToBalance(context, request.Worker))
        {
            return Verdict.No;
        }

        return EvaluateReplicaSize(context, request.Worker, request.Shard!, kind);
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) => Evaluate(request) switch
    {
        Verdict.Yes => MessageCode.DeciderHasSpace.With(request.Worker.Id, request.Shard!.Id),
        // Moves in progress may use up the space.
        Verdict.Throttle => MessageCode.DeciderSpacePromised.With(request.Worker.Id),
        _ => ExplainRejection(request),
    };

    private static Verdict EvaluateReplicaSize(PlacementContext context, Worker worker, Shard shard, MoveKind kind)
    {
        var limit = GetLimitMilliPercent(context.State, kind);
        var lowerBoundBytes = IsDiskSizeKnown(worker) ? ReplicaSize.GetReportedBytes(context.State, shard) : 0;
        var incoming = context.InFlight.GetIncomingSize(worker.Id);
        if (!context.EnforcesMoveLimits)
        {
            // In a forecast, for example, no move waits for another. So the incoming replicas must fit as well.
            lowerBoundBytes += incoming.ReportedBytes;
        }

        if (GetMilliPercentAfterAdding(worker, lowerBoundBytes) >= limit)
        {
            return Verdict.No;
        }

        var canWaitForEarlierMoves = context.EnforcesMoveLimits && incoming.EstimatedBytes > 0;
        if (!canWaitForEarlierMoves)
        {
            return Verdict.Yes;
        }

        var totalSize = incoming.Add(ReplicaSize.Of(context.State, shard));
        var estimateFits = GetMilliPercentAfterAdding(worker, totalSize.EstimatedBytes) < limit;
        return estimateFits ? Verdict.Yes : Verdict.Throttle;
    }

    private static CodedMessage ExplainRejection(in PlacementRequest request)
    {
        var usedPercent = request.Worker.Load.DiskMilliPercent / 1000;
        var limitPercent = GetLimitMilliPercent(request.Context.State, request.Kind!.Value) / 1000;
        return MessageCode.DeciderNoSpace.With(request.Worker.Id, usedPercent, request.Shard!.Id, limitPercent);
    }

    private static int GetLimitMilliPercent(IPlacementState state, MoveKind kind)
    {
        var highWaterMark = state.Settings.DiskHighWaterMilliPercent;
        if (kind != MoveKind.Rebalance)
        {
            return highWaterMark;
        }

        // The margin takes at most half of a very low high-water mark.
        return Math.Max(highWaterMark - BalancingMarginMilliPercent, highWaterMark / 2);
    }

    private static Int128 GetMilliPercentAfterAdding(Worker worker, long bytes)
    {
        if (bytes == 0 || !IsDiskSizeKnown(worker))
        {
            return worker.Load.DiskMilliPercent;
        }

        var addedMilliPercent = (Int128)bytes * WholeDiskMilliPercent / worker.Resources.DiskBytes;
        return worker.Load.DiskMilliPercent + addedMilliPercent;
    }

    private static bool IsDiskSizeKnown(Worker worker) => worker.Resources.DiskBytes > 0;
}
