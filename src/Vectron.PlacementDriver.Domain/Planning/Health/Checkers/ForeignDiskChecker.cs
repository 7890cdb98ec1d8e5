using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Reports workers that run a shard that was never assigned to them (<see cref="Worker.StrangeShardId"/>).
/// </summary>
internal sealed class ForeignDiskChecker : WorkerChecker
{
    public override string Name => "worker-disk";

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var runsStrangeShard = worker.StrangeShardId != 0;
        if (!runsStrangeShard)
        {
            return null;
        }

        // NewerStateChecker reports a worker that has seen a newer state than the driver's.
        if (worker.ShowsLaterState == true)
        {
            return null;
        }

        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: "
                + InvariantText.Of($"it runs shard {worker.StrangeShardId}, which was never assigned to it"),
            DescribeOtherCause(context.Snapshot, worker)
                + "its data directory belongs to another worker or cluster: mount the right one");
    }

    private static string DescribeOtherCause(PlacementSnapshot snapshot, Worker worker)
    {
        if (snapshot.Freeze is not null)
        {
            return "if it got the shard after the backup, end the freeze; if not, ";
        }

        // Point to the migration guide only if this driver knows the shard. The guide has the worker restarted, and a
        // restart would close a shard that only the old driver knew.
        return WorkerChange.IsAsImported(worker) && snapshot.FindShard(worker.StrangeShardId) is not null
            ? "if the old driver added that replica after the import, see docs/migration.md; if not, "
            : "";
    }
}
