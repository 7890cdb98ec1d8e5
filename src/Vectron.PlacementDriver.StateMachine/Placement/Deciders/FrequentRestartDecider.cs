using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Rejects moves to workers that keep restarting. See <see cref="WorkerRestartHistory"/>.</summary>
internal sealed class FrequentRestartDecider : IDecider
{
    /// <inheritdoc/>
    /// <remarks>"Steady" and "stable" both mean that a worker does not keep restarting.</remarks>
    public string Name => "steady";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersUnsteady.With();

    /// <summary>
    /// Chooses the workers for new shards. Workers that keep restarting are left out, unless too few workers would
    /// remain for the replication factor. Using such a worker now is safer than starting with too few replicas, because
    /// a replica that is added later might not receive the shard's data.
    /// </summary>
    public static ImmutableArray<Worker> PreferStableWorkers(
        IPlacementState state, ImmutableArray<Worker> workers, int replicationFactor)
    {
        var stableWorkers = workers.RemoveAll(worker => worker.IsUnstableAt(state.ClockUnixMs));
        return stableWorkers.Length >= replicationFactor ? stableWorkers : workers;
    }

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var isForNewShard = request.Kind is null;
        if (isForNewShard)
        {
            // PreferStableWorkers decides for new shards, because they may have to use an unstable worker.
            return Verdict.Yes;
        }

        return request.Worker.IsUnstableAt(request.Context.State.ClockUnixMs) ? Verdict.No : Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        if (Evaluate(request) == Verdict.No && request.Worker.LastReturn is { } restartHistory)
        {
            var secondsUntilSteady = (restartHistory.UnsteadyUntilUnixMs - request.Context.State.ClockUnixMs) / 1000;
            return MessageCode.DeciderUnsteady.With(request.Worker.Id, restartHistory.Restarts, secondsUntilSteady);
        }

        return MessageCode.DeciderSteady.With(request.Worker.Id);
    }
}
