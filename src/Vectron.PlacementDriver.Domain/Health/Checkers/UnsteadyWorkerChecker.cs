using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers that keep restarting, see <see cref="WorkerReturn"/>.</summary>
internal sealed class UnsteadyWorkerChecker : WorkerChecker
{
    public override string Name => "worker-unsteady";

    public override bool BlocksMoves => true;

    public override Violation? Check(HealthContext context, Worker worker) => worker is { IsDown: false, LastReturn: { } last } && worker.IsUnsteadyAt(context.Snapshot.ClockUnixMs)
        ? new Violation(
            Severity.Warning,
            Sentence.Of($"{NameOf(worker)} keeps restarting ({last.Restarts} times in a row), so it gets no new replicas ")
                + $"until it has run for another {Wording.Duration(last.UnsteadyUntilUnixMs - context.Snapshot.ClockUnixMs)}",
            "see its log for the cause; announce planned restarts with worker maintenance")
        : null;
}
