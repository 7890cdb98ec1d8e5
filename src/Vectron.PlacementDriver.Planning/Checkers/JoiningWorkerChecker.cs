using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers that have registered but do not send heartbeats yet.</summary>
internal sealed class JoiningWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerJoining;

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (HealthOf.Worker(worker) != WorkerHealth.Joining)
        {
            return null;
        }

        return new Violation(
            Severity.Warning,
            $"{DescribeWorker(worker)} is joining: it has registered, but has not sent a heartbeat since then",
            "check its log: a worker should send a heartbeat every 5 s");
    }
}
