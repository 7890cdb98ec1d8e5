using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers that send heartbeats but do not serve their replicas.</summary>
internal sealed class HungWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerHung;

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        // SilentWorkerChecker reports a worker that sends no heartbeats. Whether its replicas still hang is unknown.
        var hungShardIds = worker.GetHungShardIds();
        if (hungShardIds.IsEmpty || !worker.Healthy)
        {
            return null;
        }

        var advice = GetAdvice(context.Snapshot, worker, [.. hungShardIds.Select(id => context.Snapshot.Shards[id])]);
        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: it sends heartbeats, "
                + $"but does not serve {Wording.FormatShards(hungShardIds)}",
            advice)
        {
            Essential = advice,
        };
    }

    private static string GetAdvice(PlacementSnapshot snapshot, Worker worker, Shard[] shards)
    {
        const string Meanwhile = "; meanwhile, requests go to other replicas";
        if (!shards.All(shard => MayBeBusy(snapshot, shard, worker)))
        {
            return "check its log and restart it" + Meanwhile;
        }

        // A former leader counts as hung while its shard cannot elect one, and no other replica serves then.
        return shards.All(shard => OpeningReplicas.DelayElection(snapshot, shard))
            ? "check its log, but do not restart it while it may be opening its shards"
            : "check its log. If it is opening a shard or installing a snapshot, wait, "
                + "because a restart would begin that work again. Otherwise restart it" + Meanwhile;
    }

    private static bool MayBeBusy(PlacementSnapshot snapshot, Shard shard, Worker worker) =>
        OpeningReplicas.Include(snapshot.GetReplica(shard, worker)) || MayBeInstalling(snapshot, shard, worker);

    // A follower's index stands still while it installs a large snapshot, so heartbeats cannot tell that from a hang.
    private static bool MayBeInstalling(PlacementSnapshot snapshot, Shard shard, Worker worker) =>
        shard.LeaderId != worker.Id
        && CopyProof.HaveAllFullSnapshots(snapshot, shard)
        && ReplicaLag.FindLaggingIndex(snapshot, shard, worker) is not null;
}
