using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Warns of workers that have probably crashed, but do not count as silent yet.</summary>
/// <remarks>The cluster stays healthy, because every restart of a proxy makes its workers suspect briefly.</remarks>
internal sealed class SuspectWorkerChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.WorkerSuspect;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        ulong[] workerIds = [.. context.Snapshot.Workers.Values.Where(IsMissed).Select(worker => worker.Id).Order()];
        if (workerIds.Length == 0)
        {
            yield break;
        }

        var evidence = workerIds.Length == 1
            ? "is suspect and may have crashed: its connection has closed, or its heartbeat is overdue"
            : "are suspect and may have crashed: their connections have closed, or their heartbeats are overdue";
        yield return new Violation(
            Severity.Warning,
            $"{Wording.FormatWorkers(workerIds)} {evidence}",
            "start any worker or proxy that has stopped, and stop no other meanwhile")
        {
            WorkerIds = [.. workerIds],
            Essential = "stop no other worker",
            Outlook = "Routes prefer other replicas, but calls fail if a shard has too few left.",
        };
    }

    // A worker in maintenance, or one that has been drained, was probably stopped on purpose.
    private static bool IsMissed(Worker worker) =>
        worker is { IsSuspect: true, IsInMaintenance: false, IsDrained: false };
}
