using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers that send heartbeats but do not serve their replicas.</summary>
internal sealed class HungWorkerChecker : WorkerChecker
{
    public override string Name => "worker-hung";

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var hungShardIds = worker.GetHungShardIds();
        if (hungShardIds.IsEmpty)
        {
            return null;
        }

        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: it sends heartbeats, "
                + $"but does not serve {Wording.FormatShards(hungShardIds)}",
            "check its log and restart it; meanwhile, requests go to other replicas");
    }
}
