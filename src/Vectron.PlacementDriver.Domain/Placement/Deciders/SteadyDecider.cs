using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects moves to workers that keep restarting, see <see cref="WorkerReturn"/>.</summary>
internal sealed class SteadyDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "steady";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersUnsteady.With();

    /// <summary>
    /// Chooses the workers for new shards. Workers that keep restarting are left out, unless too few workers would
    /// remain. Using them is then safer than adding a replica later, because a replica added later might be empty.
    /// </summary>
    public static ImmutableArray<Worker> PreferSteadyWorkers(IPlacementState state, ImmutableArray<Worker> workers, int factor) =>
        workers.RemoveAll(worker => worker.IsUnsteadyAt(state.ClockUnixMs)) is var steady && steady.Length >= factor ? steady : workers;

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Kind is not null && question.Worker.IsUnsteadyAt(question.Context.State.ClockUnixMs) ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) => Evaluate(question) == Verdict.No && question.Worker.LastReturn is { } last
        ? MessageCode.DeciderUnsteady.With(question.Worker.Id, last.Restarts, (last.UnsteadyUntilUnixMs - question.Context.State.ClockUnixMs) / 1000)
        : MessageCode.DeciderSteady.With(question.Worker.Id);
}
