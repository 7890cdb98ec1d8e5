using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Rejects a move that would fill the target's disk, and throttles one that might.</summary>
/// <remarks>
/// A replica's size on disk is not known exactly, so <see cref="ReplicaSize"/> offers two values. The <em>reported</em>
/// size counts only the vectors. It is a lower bound, so it can reject a move. The <em>estimated</em> size comes from
/// the disk usage of the shard's workers. Other files can raise it, so it only makes a move wait, unless the
/// part of it that vectors can explain would overflow the disk.
/// </remarks>
internal sealed partial class DiskSpaceDecider : IDecider
{
    private const int BalancingMarginMilliPercent = 5_000;
    private const int WholeDiskMilliPercent = DiskEstimator.WholeDiskMilliPercent;

    /// <inheritdoc/>
    public string Name => "disk-space";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersWithoutSpace.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var context = request.Context;
        if (context.State.FeatureLevel < Level3.PlacementFixes)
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

        // A shard that lacks a replica cannot wait on a mere estimate, so it avoids a worker only for a better one.
        if (WouldOverflow(context, request.Worker, request.Shard!, kind)
            && (!MoveCounts.IsRepair(kind) || HasRoomierTarget(request)))
        {
            return Verdict.No;
        }

        var limit = GetLimitMilliPercent(context.State, kind);

        // Move limits are off in a forecast, which places all moves at once, so that none can wait for another.
        return context.EnforcesMoveLimits
            ? EvaluateMoveThatCanWait(context, request.Worker, request.Shard!, limit)
            : EvaluateAllMovesAtOnce(context, request.Worker, request.Shard!, limit);
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) => Evaluate(request) switch
    {
        Verdict.Yes => MessageCode.DeciderHasSpace.With(request.Worker.Id, request.Shard!.Id),
        // Moves in progress may use up the space.
        Verdict.Throttle => MessageCode.DeciderSpacePromised.With(request.Worker.Id),
        _ => ExplainRejection(request),
    };

    /// <summary>Whether a worker's disk stays below the high-water mark with this many more bytes.</summary>
    public static bool HasRoomFor(IPlacementState state, Worker worker, long bytes) =>
        GetMilliPercentAfterAdding(worker, bytes) < state.Settings.DiskHighWaterMilliPercent;

    private static CodedMessage ExplainRejection(in PlacementRequest request)
    {
        var usedPercent = request.Worker.Load.DiskMilliPercent / 1000;
        var limitPercent = GetLimitMilliPercent(request.Context.State, request.Kind!.Value) / 1000;
        return MessageCode.DeciderNoSpace.With(request.Worker.Id, usedPercent, request.Shard!.Id, limitPercent);
    }

    // The disk usage that a move must stay below.
    private static int GetLimitMilliPercent(IPlacementState state, MoveKind kind)
    {
        var highWaterMark = state.Settings.DiskHighWaterMilliPercent;
        if (kind != MoveKind.Rebalance)
        {
            return highWaterMark;
        }

        // Balancing stops earlier, so that it does not refill a worker whose replicas were moved away to free space.
        // The margin takes at most half of a very low high-water mark.
        return Math.Max(highWaterMark - BalancingMarginMilliPercent, highWaterMark / 2);
    }

    private static bool HasRoomierTarget(PlacementRequest request) =>
        request.Context.GetMatchingWorkers(request.Shard!).EligibleWorkers.Any(other =>
            IsDiskSizeKnown(other)
            && !WouldOverflow(request.Context, other, request.Shard!, request.Kind!.Value)
            && DeciderChain.EvaluateShard(request with { Worker = other }) != Verdict.No);

    // A full disk ends a worker, so this holds even for a move that has no other to wait for.
    private static bool WouldOverflow(PlacementContext context, Worker worker, Shard shard, MoveKind kind)
    {
        if (context.State.FeatureLevel < Level14.DiskEstimates || !IsDiskSizeKnown(worker))
        {
            return false;
        }

        // The estimate is the slower test.
        if (!Overflows(DiskEstimator.MaxPlausibleOverhead * ReplicaSize.GetHighestBytes(context.State, shard)))
        {
            return false;
        }

        // The shard's workers may hold the same other files as the target. Balancing does not take that chance.
        var disks = context.InFlight.Disks;
        var otherBytes = kind == MoveKind.Rebalance ? 0 : disks.GetOtherBytes(worker);
        return Overflows(disks.GetSize(shard).EstimatedBytes - otherBytes);

        bool Overflows(long bytes) => GetMilliPercentAfterAdding(worker, bytes) >= WholeDiskMilliPercent;
    }

    private static Verdict EvaluateMoveThatCanWait(PlacementContext context, Worker worker, Shard shard, int limit)
    {
        var reportedBytes = GetReportedBytes(context, worker, shard);
        if (GetMilliPercentAfterAdding(worker, reportedBytes) >= limit)
        {
            return Verdict.No;
        }

        var incoming = context.InFlight.GetIncomingSize(worker.Id);
        var hasEarlierMovesToWaitFor = incoming.EstimatedBytes > 0;
        if (!hasEarlierMovesToWaitFor)
        {
            return Verdict.Yes;
        }

        // If the estimated sizes do not fit together, wait. The disk usage will show what the earlier moves took.
        var totalSize = incoming.Add(context.InFlight.Disks.GetSize(shard));
        var estimateFits = GetMilliPercentAfterAdding(worker, totalSize.EstimatedBytes) < limit;
        return estimateFits ? Verdict.Yes : Verdict.Throttle;
    }

    private static Verdict EvaluateAllMovesAtOnce(PlacementContext context, Worker worker, Shard shard, int limit)
    {
        var reportedBytes = GetReportedBytes(context, worker, shard);
        var incoming = context.InFlight.GetIncomingSize(worker.Id);
        var allFit = GetMilliPercentAfterAdding(worker, reportedBytes + incoming.ReportedBytes) < limit;
        return allFit ? Verdict.Yes : Verdict.No;
    }

    // Bytes are ignored for a disk of unknown size, so the work of computing them is skipped.
    private static long GetReportedBytes(PlacementContext context, Worker worker, Shard shard) =>
        IsDiskSizeKnown(worker) ? ReplicaSize.GetReportedBytes(context.State, shard) : 0;

    private static Int128 GetMilliPercentAfterAdding(Worker worker, long bytes)
    {
        // Without the size of the disk, bytes cannot be converted to a percentage.
        if (bytes == 0 || !IsDiskSizeKnown(worker))
        {
            return worker.Load.DiskMilliPercent;
        }

        var addedMilliPercent = (Int128)bytes * WholeDiskMilliPercent / worker.Resources.DiskBytes;
        return worker.Load.DiskMilliPercent + addedMilliPercent;
    }

    private static bool IsDiskSizeKnown(Worker worker) => worker.Resources.DiskBytes > 0;
}
