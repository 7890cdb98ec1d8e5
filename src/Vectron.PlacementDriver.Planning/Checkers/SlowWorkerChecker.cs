using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers that stalled moves are waiting for. See <see cref="StalledMoves"/>.</summary>
internal sealed class SlowWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerSlow;

    public override bool CanBlockMoves => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (worker.MovingShards.IsEmpty)
        {
            return null;
        }

        var snapshot = context.Snapshot;
        var shards = worker.MovingShards
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.Move?.TargetId == worker.Id)
            .Where(shard => StalledMoves.WaitsForTarget(snapshot, shard))
            .ToArray();
        if (shards.Length == 0)
        {
            return null;
        }

        var longestWaitMs = snapshot.ClockUnixMs - shards.Min(shard => shard.Move!.PhaseSinceUnixMs);
        var shardIds = shards.Select(shard => shard.Id).ToArray();
        return new Violation(
            Severity.Warning,
            $"{DescribeWorker(worker)} holds up {Plural.Of(shards.Length, "move")}: after {Wording.FormatDuration(longestWaitMs)} "
                + $"it has not caught up with {Wording.FormatShards(shardIds)}",
            ShellCommand.Of("moves")
                + " shows its progress; unless the shards are large, check its log, disk and network");
    }
}
