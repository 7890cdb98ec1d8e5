using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports workers that do not adopt the epochs of their assignment lists. A worker drops every list whose assignments
/// epoch is below one that it has seen, as it may be after a restore.
/// </summary>
internal sealed class IgnoredListChecker : WorkerChecker
{
    private const long ReportAfterMs = 120_000;

    public override CheckDefinition Definition => Checks.WorkerIgnoresLists;

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (worker is not { IsServing: true, OutdatedEpoch: { } outdated })
        {
            return null;
        }

        var snapshot = context.Snapshot;
        var outdatedMs = worker.LastHeartbeatUnixMs - outdated.SinceUnixMs;
        if (outdatedMs < ReportAfterMs || snapshot.FindShard(outdated.ShardId) is not { } shard)
        {
            return null;
        }

        var getsNoLists = !ListDelivery.Decide(snapshot, worker).GetsList
            || AssignmentListSize.IsUndeliverable(snapshot, worker);
        if (getsNoLists)
        {
            return null;
        }

        return new Violation(
            Severity.Warning,
            $"{DescribeWorker(worker)} ignores its assignment lists: for {Wording.FormatDuration(outdatedMs)} "
                + InvariantText.Of($"it has run shard {shard.Id} at epoch {outdated.Epoch} instead of {shard.Epoch}, ")
                + "so gets and writes can fail with 'stale shard epoch'",
            "if the driver was restored or reset, run " + ShellCommand.Of("freeze declare") + " and then "
                + ShellCommand.Of("freeze leave") + "; "
                + "otherwise check the worker's log, and restart it as docs/operate/workers.md describes");
    }
}
