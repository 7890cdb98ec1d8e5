using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers whose replicas are far behind their groups. See <see cref="LagAdvice"/>.</summary>
internal sealed class LagChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.ReplicasBehind;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (worker.Lags is null && worker.MovingShards.IsEmpty)
        {
            return null;
        }

        var snapshot = context.Snapshot;
        Replica[] replicas =
            [.. WorkerCopies.GetShards(snapshot, worker).Select(shard => snapshot.GetReplica(shard, worker))];
        LagRecord[] lags = [.. replicas.Select(replica => LagAdvice.FindLagToReport(replica)).OfType<LagRecord>()];
        if (lags.Length == 0)
        {
            return null;
        }

        var shards = Wording.FormatShards([.. lags.Select(lag => lag.ShardId)]);
        var duration = Wording.FormatDuration(snapshot.ClockUnixMs - lags.Min(lag => lag.SinceUnixMs));
        var upTo = lags.Length == 1 ? "" : "up to ";
        var entryCount = lags.Max(lag => lag.EntryCount);

        // A move's target is an extra replica, so its lag is no fault, and does not degrade the cluster.
        var strandedId = replicas.Where(LagAdvice.HasLastedTooLong).Select(each => each.Shard.Id).FirstOrDefault();
        return new Violation(
            strandedId == 0 ? Severity.Warning : Severity.Error,
            $"{DescribeWorker(worker)} has been behind in {shards} for {duration}, "
                + InvariantText.Of($"now by {upTo}{entryCount} log entries: routes avoid a replica that is behind"),
            strandedId == 0 ? LagAdvice.Advise(snapshot, lags) : LagAdvice.AdviseIfTooLong(strandedId, worker.Id),
            DegradesCluster: replicas.Any(replica => replica.IsBehind));
    }
}
