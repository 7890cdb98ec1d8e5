using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports workers that run a shard that was never assigned to them (<see cref="Worker.StrangeShardId"/>).
/// </summary>
internal sealed class ForeignDiskChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerDisk;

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

        var snapshot = context.Snapshot;
        if (MayHoldLaterCollection(snapshot, worker))
        {
            return null;
        }

        var advice = GetAdvice(snapshot, worker);
        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: "
                + InvariantText.Of($"it runs shard {worker.StrangeShardId}, which was never assigned to it"),
            advice)
        {
            Essential = MayComeFromForgottenMove(snapshot, worker) || MayComeFromLostCollection(snapshot, worker)
                ? advice
                : "if its data directory belongs to another worker or cluster, mount the right one",
        };
    }

    // After a reset to older data, the disk of a worker from before the skip is the right one. It may hold a later
    // collection's only copies. A worker that has joined since was never part of the lost state.
    private static bool MayHoldLaterCollection(PlacementSnapshot snapshot, Worker worker) =>
        snapshot.LostStateSigns is { LateSkipUnixMs: { } skipUnixMs }
        && (worker.JoinedUnixMs ?? 0) <= skipUnixMs
        && IdRange.Contains(snapshot.SkippedShardIds, worker.StrangeShardId)
        && LostStateChecker.FindSeverity(snapshot, snapshot.ClockUnixMs) is not null;

    private static string GetAdvice(PlacementSnapshot snapshot, Worker worker)
    {
        const string WrongDisk = "its data directory belongs to another worker or cluster: mount the right one";
        if (snapshot.Freeze is not null)
        {
            return $"if it got the shard after the backup, end the freeze; if not, {WrongDisk}";
        }

        if (MayHaveGotReplicaFromOldDriver(snapshot, worker))
        {
            return "if the old driver added that replica after the import, see docs/appendices/migration.md; "
                + $"if not, {WrongDisk}";
        }

        if (MayComeFromForgottenMove(snapshot, worker))
        {
            return "if a move gave it that shard before the last restore or freeze, restart the worker with its data "
                + $"directory: it then starts only the shards that are assigned to it. If not, {WrongDisk}";
        }

        if (MayComeFromLostCollection(snapshot, worker))
        {
            return "if the nodes were reset to older data, the shard belongs to a lost collection: see "
                + $"docs/reference/disasters.md. If not, {WrongDisk}";
        }

        return WrongDisk;
    }

    // A creation right after a reset skips the lost shards' ids, so their workers cannot freeze the cluster any more.
    private static bool MayComeFromLostCollection(PlacementSnapshot snapshot, Worker worker) =>
        worker.StrangeShardId >= LostShards.Of(snapshot).FirstId
        && IdRange.Contains(snapshot.SkippedShardIds, worker.StrangeShardId);

    // The end of a freeze adopts each group's members, but not a replica that came and left since the backup.
    private static bool MayComeFromForgottenMove(PlacementSnapshot snapshot, Worker worker) =>
        snapshot.Freeze is null && snapshot.FindShard(worker.StrangeShardId) is { WasRestoredOrImported: true };

    // This driver must know the shard. The migration guide has the operator restart the worker, and after a restart
    // the worker starts only known shards.
    private static bool MayHaveGotReplicaFromOldDriver(PlacementSnapshot snapshot, Worker worker)
    {
        var isUnchangedSinceImport = WorkerChange.IsAsImported(worker);
        return isUnchangedSinceImport && snapshot.FindShard(worker.StrangeShardId) is not null;
    }
}
