using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers whose drain has finished.</summary>
internal sealed class DrainedWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerDrained;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var isDrained = worker is { IsDraining: true, IsServing: true, Shards.IsEmpty: true };
        if (!isDrained)
        {
            return null;
        }

        var advice = AdviseToKeepDisk(context, worker) ?? AdviseToRemoveOrReuse(worker);
        return new Violation(Severity.Warning, $"{DescribeWorker(worker)} is drained and holds no replicas", advice);
    }

    private static string AdviseToRemoveOrReuse(Worker worker) =>
        InvariantText.Of($"stop it and run 'vectron-pd worker remove {worker.Id}'. ")
        + $"{DeletedDiskAdvice.For(worker.Id)}. "
        + "If you want to reuse the worker instead, stop it, empty its data directory, "
        + InvariantText.Of($"run 'vectron-pd worker disk-lost {worker.Id}', and start it");
}
