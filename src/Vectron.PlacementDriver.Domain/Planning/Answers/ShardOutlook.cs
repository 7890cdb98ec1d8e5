using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Describes what is wrong with one shard, and what happens to it next.</summary>
internal static class ShardOutlook
{
    public static IEnumerable<string> Describe(PlacementSnapshot snapshot, Shard shard, CancellationToken cancellationToken)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false);
        var tally = ShardTally.Of(snapshot, shard);
        ShardChecker[] violatedCheckers = HealthContext.ShouldCheck(shard)
            ? [.. CheckerList.All.OfType<ShardChecker>().Where(checker => checker.IsViolated(planning.Health, tally))]
            : [];
        var problems = violatedCheckers.Select(checker => checker.Summarize(planning.Health, [shard.Id]).Problem);
        var outlook = DescribeWorkInProgress(snapshot, shard)
            ?? DescribePlannedMove(snapshot, shard, cancellationToken)
            ?? DescribeWaits(planning, shard, violatedCheckers);
        return problems.Select(Wording.ToSentence).Concat(outlook);
    }

    private static string[]? DescribeWorkInProgress(PlacementSnapshot snapshot, Shard shard)
    {
        if (snapshot.Freeze is { } freeze)
        {
            return [$"It is waiting for an operator to unfreeze the cluster: {freeze.Reason}."];
        }

        if (shard.Retiring)
        {
            var pendingWorkerIds = shard.Hosts.Where(id => !shard.ReleasedBy.Contains(id)).ToArray();
            return [$"{(shard.Sealed ? "Other shards took over its keys" : "Its collection was deleted")} {FormatTimeAgo(shard.RetiringSinceUnixMs)}. It is waiting for {Wording.FormatWorkers(pendingWorkerIds)} to acknowledge that."];
        }

        if (snapshot.Reshapes.TryGetValue(shard.ReshapeId, out var reshape))
        {
            return
            [
                $"A {ReshapeName.Of(reshape)} started {FormatTimeAgo(reshape.StartedUnixMs)}, because {reshape.Reason}.",
                $"The {ReshapeName.Of(reshape.Phase)} phase started {FormatTimeAgo(reshape.PhaseSinceUnixMs)} and is waiting: {ReshapeObstacle.Find(snapshot, reshape)}.",
                shard switch
                {
                    { IsForming: true } => "It gets no requests in the meantime.",
                    { Sealed: true } => "It accepts no writes in the meantime.",
                    _ => "The shard keeps serving in the meantime.",
                },
            ];
        }

        if (shard.Move is { } move)
        {
            var obstacle = MoveObstacle.Find(snapshot, shard)
                ?? "the shard's leader has yet to send its next heartbeat";
            var phaseStart = FormatTimeAgo(move.PhaseSinceUnixMs);
            return
            [
                $"A {MoveName.Of(shard.Id, move)} started {FormatTimeAgo(move.StartedUnixMs)}, because {move.Reason}.",
                $"The {MoveName.Of(move.Phase)} phase started {phaseStart} and is waiting: {obstacle}.",
            ];
        }

        return shard.Bootstrapped ? null : [WaitExplainer.ExplainLeaderless(snapshot, shard)];

        string FormatTimeAgo(long unixMs) => Wording.FormatDuration(snapshot.ClockUnixMs - unixMs) + " ago";
    }

    private static string[]? DescribePlannedMove(PlacementSnapshot snapshot, Shard shard, CancellationToken cancellationToken)
    {
        // This plan ignores pauses and limits, so it shows whether a move is due. DescribeStart says if it must wait.
        var plan = MovePlan.CreateForAllMoves(snapshot, cancellationToken);
        var planned = plan.Moves.FirstOrDefault(start => start.ShardId == shard.Id);
        if (planned is null && plan.IsPartial)
        {
            // Planning stopped early to limit its cost, so it may not have reached this shard.
            planned = MovePlanner.PlanFixes(snapshot, [shard.Id], cancellationToken).FirstOrDefault();
        }

        if (planned is null)
        {
            return null;
        }

        return
        [
            $"A {MoveName.Of(planned.ShardId, planned.Kind, planned.SourceId, planned.TargetId)} is due: {planned.Reason}.",
            DescribeStart(snapshot, planned, cancellationToken),
        ];
    }

    private static string DescribeStart(PlacementSnapshot snapshot, MoveStart move, CancellationToken cancellationToken)
    {
        var nextMoves = MovePlanner.Plan(new MovePlanning(snapshot, enforcesMoveLimits: true, cancellationToken));
        if (nextMoves.Any(next => next.ShardId == move.ShardId && next.Kind == move.Kind))
        {
            return "It starts next.";
        }

        if (snapshot.MaySchedule(GetSchedulingKind(move.Kind)))
        {
            return "It waits until fewer moves are in progress.";
        }

        var pausedKinds = snapshot.Pauses.Select(pause => SchedulingKindName.Of(pause.Kind));
        return $"It is waiting because an operator has paused {string.Join(", ", pausedKinds)}.";
    }

    private static SchedulingKind GetSchedulingKind(MoveKind kind) => kind switch
    {
        MoveKind.Drain => SchedulingKind.Drain,
        MoveKind.Rule or MoveKind.Rebalance => SchedulingKind.Rebalance,
        _ => SchedulingKind.Repair,
    };

    // Tries each fix on a scratch plan. PlanFix returns why the shard must wait, or null if it need not wait.
    private static IEnumerable<string> DescribeWaits(MovePlanning planning, Shard shard, ShardChecker[] violatedCheckers)
    {
        var workerWaits =
            from checker in CheckerList.All.OfType<WorkerChecker>()
            from worker in shard.Replicas.Select(id => planning.Snapshot.Workers[id])
            where checker.FindShardsToMove(planning, worker).Any(other => other.Id == shard.Id)
            select checker.PlanFix(planning, worker, shard);
        return violatedCheckers.Select(checker => checker.PlanFix(planning, shard)).Concat(workerWaits)
            .OfType<Wait>()
            .Select(wait => WaitExplainer.Explain(planning.Snapshot, wait))
            .Distinct(StringComparer.Ordinal)
            .DefaultIfEmpty("No move is due.");
    }
}
