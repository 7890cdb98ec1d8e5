using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Health;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Health.Checkers;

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

        // A former leader counts as hung while its shard cannot elect one.
        var isOpening = hungShardIds.All(id => DelaysElection(context.Snapshot, context.Snapshot.Shards[id], worker));
        var advice = isOpening
            ? "check its log, but do not restart it while it may be opening its shards"
            : HangAdvice.WithHeartbeats(isUnchanged: !worker.HasFullSnapshots);
        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: it sends heartbeats, "
                + $"but does not serve {Wording.FormatShards(hungShardIds)}",
            advice)
        {
            Essential = advice.Text,
            WarnsAgainstRestart = isOpening,
        };
    }

    private static bool DelaysElection(PlacementSnapshot snapshot, Shard shard, Worker worker) =>
        OpeningReplicas.Include(snapshot.GetReplica(shard, worker)) && OpeningReplicas.DelayElection(snapshot, shard);
}
