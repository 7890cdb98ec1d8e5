using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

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

        var reasonToWait = FindReasonToWait(context.Snapshot, worker);
        var advice = reasonToWait is null
            ? HangAdvice.WithHeartbeats(isUnchanged: !worker.HasFullSnapshots)
            : "check its log, but do not restart it " + reasonToWait;
        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: it sends heartbeats, "
                + $"but does not serve {Wording.FormatShards(hungShardIds)}",
            advice)
        {
            Essential = advice.Text,
            WarnsAgainstRestart = reasonToWait is not null,
        };
    }

    // Returns null if a restart may help.
    private static string? FindReasonToWait(PlacementSnapshot snapshot, Worker worker)
    {
        var shards = worker.GetHungShardIds().Select(id => snapshot.Shards[id]).ToArray();
        if (shards.All(shard => DelaysElection(snapshot, shard, worker)))
        {
            return "while it may be opening its shards";
        }

        return shards.All(shard => ShardTally.Of(snapshot, shard).Health == ShardHealth.NoMajority)
            ? "until its shards have a majority again, because it may hold their last copies"
            : null;
    }

    private static bool DelaysElection(PlacementSnapshot snapshot, Shard shard, Worker worker) =>
        OpeningReplicas.Include(snapshot.GetReplica(shard, worker)) && OpeningReplicas.DelayElection(snapshot, shard);
}
