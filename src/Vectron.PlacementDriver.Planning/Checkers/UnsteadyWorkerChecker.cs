using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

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
        var brief = $"{DescribeWorker(worker)} keeps restarting";
        var problem = InvariantText.Of($"{brief} ({lastReturn.Restarts} times in a row), ")
            + $"so it gets no new replicas until it has run for another {Wording.FormatDuration(remainingMs)}";
        return CreateViolation(Severity.Warning, problem, worker, id => Advise(context, worker, id)) with
        {
            Brief = brief,
        };
    }

    private static AdviceText Advise(HealthContext context, Worker worker, string id)
    {
        AdviceText advice = "see its log for the cause: Vectron's workers can crash after a vector was deleted, "
            + "or on a query of the wrong length (docs/appendices/vectron-workers.md). ";
        if (!worker.Shards.IsEmpty)
        {
            advice += "An empty disk can be the cause too, so check that its volume is mounted. "
                + context.Advice.AdviseIfDiskIsGone(worker, id) + ". ";
        }

        return advice + "Before a planned restart, run " + ShellCommand.Template("worker maintenance");
    }
}
