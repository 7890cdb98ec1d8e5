using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports search-only workers that may have missed writes, or that have passed no scrub. Heartbeats do not show what
/// such a worker holds, and with default settings it holds nothing.
/// </summary>
internal sealed class SearchOnlyChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.SearchOnly;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (!worker.IsSearchOnly || worker.IsRetired || worker.IsDraining)
        {
            return null;
        }

        // A worker with the Backfill capability fetches the vectors that it missed.
        if (worker.Capabilities.Contains(WorkerCapability.Backfill))
        {
            return null;
        }

        var snapshot = context.Snapshot;
        var unroutedIds = WorkerCopies.GetShards(snapshot, worker)
            .Where(shard => !snapshot.CopyRules.CanSearchCopyBeComplete(snapshot, shard, worker))
            .Select(shard => shard.Id)
            .ToArray();
        if (unroutedIds.Length > 0)
        {
            return CreateViolation(
                Severity.Warning,
                $"search-only {DescribeWorker(worker)} may have missed writes to {Wording.FormatShards(unroutedIds)}, "
                    + "so those routes leave it out",
                worker,
                id => "run " + ShellCommand.Of("worker confirm", id) + ", which scrubs it. "
                    + "If it lacks vectors, stop it or load them into a new collection");
        }

        if (worker.WasScrubbed == true)
        {
            return null;
        }

        var problem = SearchOnlyChecks.IsAwaited(snapshot, worker)
            ? $"search-only {DescribeWorker(worker)} is in no route until a scrub has found a sample complete on it"
            : $"no scrub has checked search-only {DescribeWorker(worker)} since it started, and it may hold no vectors";
        var advice = "run " + ShellCommand.Template("scrub") + " for a collection that holds vectors";
        return new Violation(Severity.Warning, problem, advice);
    }
}
