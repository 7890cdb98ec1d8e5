using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports that balancing waits for new workers. See <see cref="NewWorkerWait"/>.</summary>
internal sealed class NewWorkerChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.BalancingWaits;

    public override bool CanBlockMoves => true;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var snapshot = context.Snapshot;
        var workerIds = MovePlanner.FindAwaitedNewWorkers(context);
        if (workerIds.Length > 0)
        {
            var endUnixMs = workerIds.Max(id => NewWorkerWait.GetEndUnixMs(snapshot, snapshot.Workers[id]));
            yield return new Violation(
                Severity.Warning,
                $"balancing does not use up {Wording.FormatWorkers(workerIds)} yet: "
                    + "a new worker that is a shard's last spare worker may be needed to replace an old one",
                "to replace a worker, drain it now; to grow the cluster, wait or run " + ShellCommand.Of("rebalance"))
            {
                Outlook = $"Balancing waits until {Wording.FormatTime(endUnixMs)}; "
                    + ShellCommand.Of("rebalance") + " starts it at once.",
            };
        }
    }
}
