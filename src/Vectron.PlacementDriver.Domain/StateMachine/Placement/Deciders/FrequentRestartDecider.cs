using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects moves to workers that keep restarting. See <see cref="WorkerRestartHistory"/>.</summary>
internal sealed class FrequentRestartDecider : IDecider
{
    /// <inheritdoc/>
    /// <remarks>Here and in the message codes, a "steady" worker is one that does not keep restarting.</remarks>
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
    /// <remarks>A request without a <c>Kind</c> is for a new shard, and is always accepted.</remarks>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Kind is not null && request.Worker.IsUnstableAt(request.Context.State.ClockUnixMs) ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    /// <remarks><see cref="Worker.LastReturn"/> is the worker's restart history.</remarks>
    public CodedMessage Explain(in PlacementRequest request) => Evaluate(request) == Verdict.No && request.Worker.LastReturn is { } lastReturn
        ? MessageCode.DeciderUnsteady.With(request.Worker.Id, lastReturn.Restarts, (lastReturn.UnsteadyUntilUnixMs - request.Context.State.ClockUnixMs) / 1000)
        : MessageCode.DeciderSteady.With(request.Worker.Id);
}
