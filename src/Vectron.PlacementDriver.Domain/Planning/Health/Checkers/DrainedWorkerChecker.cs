using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers whose drain has finished.</summary>
internal sealed class DrainedWorkerChecker : WorkerChecker
{
    public override string Name => "worker-drained";

    public override Violation? Check(HealthContext context, Worker worker) => worker is { IsDraining: true, IsServing: true, Shards.IsEmpty: true }
        ? new Violation(
            Severity.Warning,
            $"{DescribeWorker(worker)} is drained and holds no replicas",
            AdviseToKeepDisk(context, worker) ?? InvariantText.Of($"stop it and run 'vectron-pd worker remove {worker.Id}'. If you want to reuse the worker instead, stop it, empty its data directory, run 'vectron-pd worker disk-lost {worker.Id}', and start it"))
        : null;
}
