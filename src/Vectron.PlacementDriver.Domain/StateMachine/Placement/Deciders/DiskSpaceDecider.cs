using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects a move that would fill the target's disk, counting the replicas that are already being moved there.</summary>
/// <remarks>
/// <para>Balancing must not refill a worker whose replicas were moved away to free space. So balancing stops adding
/// replicas at a lower disk usage than other moves do. If the disk was full before, balancing also stops when one more
/// replica of average size would fill the disk again.</para>
/// <para>Apart from these balancing rules, the decision uses the two sizes in <see cref="ReplicaSize"/>: a lower bound
/// and an estimate. A move is rejected only if even the lower bound does not fit. If the lower bound fits but the
/// estimate does not, the move waits until earlier moves to the same worker have finished. The disk usage then shows
/// how much space they really took.</para>
/// </remarks>
internal sealed class DiskSpaceDecider : IDecider
{
    private const int BalancingMarginMilliPercent = 5_000;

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
        var (state, usedMilliPercent) = (context.State, (long)worker.Load.DiskMilliPercent);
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

        // The disk is too full if one more replica of average size would take it to the high-water mark.
        return !worker.Shards.IsEmpty
            && usedMilliPercent + (usedMilliPercent / worker.Shards.Count) >= state.Settings.DiskHighWaterMilliPercent;
    }

    /// <inheritdoc/>
    /// <remarks>A request without a <c>Kind</c> is for a new shard, and is always accepted.</remarks>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var (context, worker) = (request.Context, request.Worker);
        if (context.State.FeatureLevel < FeatureLevels.PlacementFixes || request.Kind is not { } kind)
        {
            return Verdict.Yes;
        }

        if (kind == MoveKind.Rebalance && IsTooFullToBalance(context, worker))
        {
            return Verdict.No;
        }

        var limit = GetLimitMilliPercent(context.State, kind);
        var reportedBytes = worker.Resources.DiskBytes > 0 ? ReplicaSize.GetReportedBytes(context.State, request.Shard!) : 0;
        var incoming = context.InFlight.GetIncomingSize(worker.Id);

        // If move limits apply, the move can wait for the replicas that are on their way to the worker, so their size
        // is checked further below. Without limits no move waits, so their size counts towards the lower bound.
        var lowerBoundBytes = reportedBytes + (context.EnforcesMoveLimits ? 0 : incoming.ReportedBytes);
        if (GetUsageAfterAdding(worker, lowerBoundBytes) >= limit)
        {
            return Verdict.No;
        }

        var canWaitForEarlierMoves = context.EnforcesMoveLimits && incoming.EstimatedBytes > 0;
        if (!canWaitForEarlierMoves)
        {
            return Verdict.Yes;
        }

        var estimatedBytes = incoming.Add(ReplicaSize.Of(context.State, request.Shard!)).EstimatedBytes;
        return GetUsageAfterAdding(worker, estimatedBytes) >= limit ? Verdict.Throttle : Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) => Evaluate(request) switch
    {
        Verdict.Yes => MessageCode.DeciderHasSpace.With(request.Worker.Id, request.Shard!.Id),
        Verdict.Throttle => MessageCode.DeciderSpacePromised.With(request.Worker.Id), // Moves in progress may use up the space.
        _ => MessageCode.DeciderNoSpace.With(
            request.Worker.Id, request.Worker.Load.DiskMilliPercent / 1000, request.Shard!.Id, GetLimitMilliPercent(request.Context.State, request.Kind!.Value) / 1000),
    };

    private static int GetLimitMilliPercent(IPlacementState state, MoveKind kind)
    {
        var highWaterMark = state.Settings.DiskHighWaterMilliPercent;
        return kind == MoveKind.Rebalance ? Math.Max(highWaterMark - BalancingMarginMilliPercent, highWaterMark / 2) : highWaterMark;
    }

    // Returns the disk usage in thousandths of a percent. If the disk's size is unknown, the bytes are ignored.
    private static Int128 GetUsageAfterAdding(Worker worker, long bytes) =>
        worker.Load.DiskMilliPercent + (bytes == 0 || worker.Resources.DiskBytes <= 0 ? 0 : (Int128)bytes * 100_000 / worker.Resources.DiskBytes);
}
