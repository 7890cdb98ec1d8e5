using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers that keep restarting. See <see cref="WorkerRestartHistory"/>.</summary>
internal sealed class UnsteadyWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerUnsteady;

    public override bool CanBlockMoves => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var lastReturn = worker.LastReturn;
        if (worker.IsDown || lastReturn is null || !worker.IsUnstableAt(context.Snapshot.ClockUnixMs))
        {
            return null;
        }

        var remainingMs = lastReturn.UnsteadyUntilUnixMs - context.Snapshot.ClockUnixMs;
        return new Violation(
            Severity.Warning,
            InvariantText.Of($"{DescribeWorker(worker)} keeps restarting ({lastReturn.Restarts} times in a row), ")
                + $"so it gets no new replicas until it has run for another {Wording.FormatDuration(remainingMs)}",
            "see its log for the cause: Vectron's workers can crash after a vector was deleted, "
                + "or on a query of the wrong length (docs/vectron-workers.md); "
                + "run 'vectron-pd worker maintenance' before a planned restart");
    }
}
