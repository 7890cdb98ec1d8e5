using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects a move that would fill the target's disk, counting the replicas that are already being moved there.</summary>
/// <remarks>
/// Balancing must not refill a worker whose replicas were moved away to free space. So balancing stops at a low-water
/// mark. If the disk was full before, balancing also stops when one more replica of average size would fill the disk
/// again. Apart from that, an estimated size can only delay a move: the move waits until earlier moves have finished
/// and the disk usage shows their real size.
/// </remarks>
internal sealed class DiskSpaceDecider : IDecider
{
    private const int MarginMilliPercent = 5_000;

    /// <inheritdoc/>
    public string Name => "disk-space";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersWithoutSpace.With();

    /// <summary>Computes the new value of <see cref="Worker.DiskWasFull"/> from the reported disk usage.</summary>
    public static bool WasFull(IPlacementState state, Worker worker, int milliPercent) => state.FeatureLevel >= FeatureLevels.PlacementFixes
        && milliPercent >= state.Settings.DiskHighWaterMilliPercent / (worker.DiskWasFull == true ? 2 : 1);

    /// <summary>Whether a worker's disk is too full for any further balancing move.</summary>
    public static bool IsTooFullToBalance(PlacementContext context, Worker worker)
    {
        var (state, used) = (context.State, (long)worker.Load.DiskMilliPercent);
        return state.FeatureLevel >= FeatureLevels.PlacementFixes
            && (used >= LimitFor(state, MoveKind.Rebalance) || (worker.DiskWasFull == true && WouldRefill()));

        // The worker gets one replica at a time, because its disk usage does not show the effect of a move in progress.
        bool WouldRefill() => context.InFlight.CountForWorker(worker.Id) > 0
            || (!worker.Shards.IsEmpty && used + (used / worker.Shards.Count) >= state.Settings.DiskHighWaterMilliPercent);
    }

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question)
    {
        var (context, worker) = (question.Context, question.Worker);
        if (context.State.FeatureLevel < FeatureLevels.PlacementFixes || question.Kind is not { } kind)
        {
            return Verdict.Yes;
        }

        if (kind == MoveKind.Rebalance && IsTooFullToBalance(context, worker))
        {
            return Verdict.No;
        }

        var limit = LimitFor(context.State, kind);
        var size = worker.Resources.DiskBytes > 0 ? ReplicaSize.Of(context.State, question.Shard!) : default;
        var incoming = context.InFlight.IncomingAt(worker.Id);
        return UsageWith(worker, size.ReportedBytes + (context.IsLimited ? 0 : incoming.ReportedBytes)) >= limit ? Verdict.No
            : context.IsLimited && incoming.EstimatedBytes > 0 && UsageWith(worker, incoming.Plus(size).EstimatedBytes) >= limit ? Verdict.Throttle
            : Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) => Evaluate(question) switch
    {
        Verdict.Yes => MessageCode.DeciderHasSpace.With(question.Worker.Id, question.Shard!.Id),
        Verdict.Throttle => MessageCode.DeciderSpacePromised.With(question.Worker.Id),
        _ => MessageCode.DeciderNoSpace.With(
            question.Worker.Id, question.Worker.Load.DiskMilliPercent / 1000, question.Shard!.Id, LimitFor(question.Context.State, question.Kind!.Value) / 1000),
    };

    private static int LimitFor(IPlacementState state, MoveKind kind)
    {
        var highWater = state.Settings.DiskHighWaterMilliPercent;
        return kind == MoveKind.Rebalance ? Math.Max(highWater - MarginMilliPercent, highWater / 2) : highWater;
    }

    private static Int128 UsageWith(Worker worker, long bytes) =>
        worker.Load.DiskMilliPercent + (bytes == 0 || worker.Resources.DiskBytes <= 0 ? 0 : (Int128)bytes * 100_000 / worker.Resources.DiskBytes);
}
