using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Warns of workers that have many replicas for their cores. Even idle ones cost processor time.</summary>
internal sealed class CrowdedWorkerChecker : ClusterChecker
{
    // An idle replica costs Vectron's worker about a thousandth of a core, so these take a quarter of it.
    private const int ReplicasPerCore = 250;

    public override CheckDefinition Definition => Checks.WorkerCrowded;

    /// <summary>Returns one warning about all crowded workers among the given ones; null if there are none.</summary>
    public static Violation? Check(HealthContext context, IEnumerable<Worker> workers)
    {
        var crowded = workers.Where(IsCrowded).OrderBy(worker => worker.Id).ToArray();
        if (crowded.MaxBy(worker => (double)CountReplicas(worker) / worker.Resources.CpuCores) is not { } worst)
        {
            return null;
        }

        var workerIds = crowded.Select(worker => worker.Id).ToArray();
        var problem = $"{Wording.FormatWorkers(workerIds)} may become overloaded, even by idle replicas: "
            + InvariantText.Of($"worker {worst.Id} has {CountReplicas(worst)} replicas ")
            + InvariantText.Of($"on {Plural.Of(worst.Resources.CpuCores, "core")}, ")
            + InvariantText.Of($"and should have fewer than {ReplicasPerCore} for each core");
        var advice = "give new, small collections fewer shards, with the setting shards_per_collection or "
            + ShellCommand.Template("collections create NAME --shards N") + ", or "
            + context.Advice.ForNewWorkers(worst.Shards, "add workers");
        return new Violation(Severity.Warning, problem, advice) { WorkerIds = [.. workerIds] };
    }

    public override IEnumerable<Violation> Check(HealthContext context) =>
        Check(context, context.Snapshot.Workers.Values) is { } violation ? [violation] : [];

    private static bool IsCrowded(Worker worker) =>
        worker is { IsRetired: false, Resources.CpuCores: > 0 and var cores }
        && CountReplicas(worker) >= (long)ReplicasPerCore * cores;

    private static int CountReplicas(Worker worker) => worker.Shards.Count - worker.RetiringShards.Count;
}
