using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Describes what is wrong with one shard, and what happens to it next.</summary>
internal static class ShardOutlook
{
    public static IEnumerable<AdviceText> Describe(
        PlacementSnapshot snapshot, Shard shard, CancellationToken cancellationToken)
    {
        // The checkers need a planning to work on. Any moves that they add to it are discarded.
        var scratchPlanning = new MovePlanning(snapshot, enforcesMoveLimits: false);
        var health = scratchPlanning.Health;
        var violatedCheckers = FindViolatedCheckers(health, shard);
        var problems = violatedCheckers.Select(checker => checker.Summarize(health, [shard.Id]).Problem);
        var change = DescribeFreezeOrOngoingChange(snapshot, shard)
            ?? DescribePlannedMove(snapshot, shard, cancellationToken);
        var waits = change is null ? DescribeWhyNoMoveIsPlanned(scratchPlanning, shard, violatedCheckers) : [];
        return [.. problems.Select(Wording.ToSentence), .. change ?? [], .. waits];
    }

    /// <summary>Adds the moves that a shard needs to a scratch plan, and returns why the others must wait.</summary>
    public static Wait[] FindWaits(MovePlanning planning, Shard shard) =>
        [.. FindWaits(planning, shard, FindViolatedCheckers(planning.Health, shard))];

    private static ShardChecker[] FindViolatedCheckers(HealthContext context, Shard shard)
    {
        if (!HealthContext.ShouldCheck(shard))
        {
            return [];
        }

        var tally = ShardTally.Of(context.Snapshot, shard);
        return [.. CheckerList.All.OfType<ShardChecker>().Where(checker => checker.IsViolated(context, tally))];
    }

    private static string[]? DescribeFreezeOrOngoingChange(PlacementSnapshot snapshot, Shard shard)
    {
        if (snapshot.Freeze is { } freeze)
        {
            return [$"It is waiting for an operator to unfreeze the cluster: {freeze.Reason}."];
        }

        if (shard.Retiring)
        {
            return [DescribeRetirement(snapshot, shard)];
        }

        if (snapshot.Reshapes.TryGetValue(shard.ReshapeId, out var reshape))
        {
            return DescribeReshape(snapshot, shard, reshape);
        }

        if (shard.Move is { } move)
        {
            return DescribeRunningMove(snapshot, shard, move);
        }

        var awaitsFirstLeader = !shard.Bootstrapped;
        return awaitsFirstLeader ? [WaitExplainer.ExplainLeaderless(snapshot, shard)] : null;
    }

    private static string DescribeRetirement(PlacementSnapshot snapshot, Shard shard)
    {
        var wasReplacedByReshape = shard.Sealed;
        var cause = wasReplacedByReshape ? "Other shards took over its keys" : "Its collection was deleted";
        var timeAgo = FormatTimeAgo(snapshot, shard.RetiringSinceUnixMs);
        var pendingWorkerIds = shard.Hosts.Where(id => !shard.ReleasedBy.Contains(id)).ToArray();
        return $"{cause} {timeAgo}. It is waiting for {Wording.FormatWorkers(pendingWorkerIds)} to acknowledge that.";
    }

    private static string[] DescribeReshape(PlacementSnapshot snapshot, Shard shard, ShardReshape reshape)
    {
        var start = FormatTimeAgo(snapshot, reshape.StartedUnixMs);
        var phaseStart = FormatTimeAgo(snapshot, reshape.PhaseSinceUnixMs);
        var obstacle = ReshapeObstacle.Find(snapshot, reshape);
        var availability = shard switch
        {
            { IsForming: true } => "It gets no requests in the meantime.",
            { Sealed: true } => "It accepts no writes in the meantime.",
            _ => "The shard keeps serving in the meantime.",
        };
        return
        [
            $"A {ReshapeName.Of(reshape)} started {start}, because {reshape.Reason}.",
            $"The {ReshapeName.Of(reshape.Phase)} phase started {phaseStart} and is waiting: {obstacle}.",
            availability,
        ];
    }

    private static string[] DescribeRunningMove(PlacementSnapshot snapshot, Shard shard, ShardMove move)
    {
        var start = FormatTimeAgo(snapshot, move.StartedUnixMs);
        var phaseStart = FormatTimeAgo(snapshot, move.PhaseSinceUnixMs);
        var obstacle = MoveObstacle.Find(snapshot, shard) ?? "the shard's leader has yet to send its next heartbeat";
        return
        [
            $"A {MoveName.Of(shard.Id, move)} started {start}, because {move.Reason}.",
            $"The {MoveName.Of(move.Phase)} phase started {phaseStart} and is waiting: {obstacle}.",
        ];
    }

    private static string FormatTimeAgo(PlacementSnapshot snapshot, long unixMs) =>
        Wording.FormatDuration(snapshot.ClockUnixMs - unixMs) + " ago";

    private static string[]? DescribePlannedMove(
        PlacementSnapshot snapshot, Shard shard, CancellationToken cancellationToken)
    {
        if (FindDueMove(snapshot, shard, cancellationToken) is not { } move)
        {
            return null;
        }

        var name = MoveName.Of(move.ShardId, move.Kind, move.SourceId, move.TargetId);
        return [$"A {name} is due: {move.Reason}.", DescribeStart(snapshot, move, cancellationToken)];
    }

    // Ignores pauses and limits, so it also finds a move that cannot start yet.
    private static MoveStart? FindDueMove(PlacementSnapshot snapshot, Shard shard, CancellationToken cancellationToken)
    {
        if (IsCollectionAtRest(snapshot, shard.Collection, cancellationToken))
        {
            return null;
        }

        var plan = MovePlan.CreateForAllMoves(snapshot, cancellationToken);
        var move = plan.Moves.FirstOrDefault(start => start.ShardId == shard.Id);
        if (move is null && plan.IsPartial)
        {
            // Planning stopped early to limit its cost, and may not have reached this shard. Plan for it alone.
            return MovePlanner.PlanFixes(snapshot, [shard.Id], cancellationToken).FirstOrDefault();
        }

        return move;
    }

    // Spares a large cluster the whole plan if the collection needs no move and the workers are balanced.
    private static bool IsCollectionAtRest(
        PlacementSnapshot snapshot, string collection, CancellationToken cancellationToken)
    {
        if (MovePlanning.ChooseFocus(snapshot, [collection]) is not { } focus)
        {
            return false;
        }

        var planning = new MovePlanning(snapshot with { Pauses = [] }, enforcesMoveLimits: false, cancellationToken)
        {
            Focus = focus,
            StopsAtFirstMove = true,
        };
        return MovePlanner.Plan(planning).IsEmpty && !planning.IsPartial;
    }

    private static string DescribeStart(PlacementSnapshot snapshot, MoveStart move, CancellationToken cancellationToken)
    {
        if (StartsNext(snapshot, move, cancellationToken))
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

    // Plans as the scheduler does, with pauses and limits.
    private static bool StartsNext(PlacementSnapshot snapshot, MoveStart move, CancellationToken cancellationToken)
    {
        var nextMoves = MovePlanner.Plan(new MovePlanning(snapshot, enforcesMoveLimits: true, cancellationToken));
        return nextMoves.Any(next => next.ShardId == move.ShardId && next.Kind == move.Kind);
    }

    /// <summary>Returns the kind of scheduling whose pause holds a kind of move back.</summary>
    public static SchedulingKind GetSchedulingKind(MoveKind kind) => kind switch
    {
        MoveKind.CopyRepair => SchedulingKind.CopyRepair,
        MoveKind.Drain => SchedulingKind.Drain,
        MoveKind.Rule or MoveKind.Rebalance => SchedulingKind.Rebalance,
        _ => SchedulingKind.Repair,
    };

    private static IEnumerable<AdviceText> DescribeWhyNoMoveIsPlanned(
        MovePlanning planning, Shard shard, ShardChecker[] violatedCheckers) =>
        FindWaits(planning, shard, violatedCheckers)
            .Select(wait => WaitExplainer.Explain(planning.Snapshot, wait))
            .DistinctBy(explanation => explanation.Text, StringComparer.Ordinal)
            .DefaultIfEmpty("No move is due.");

    // PlanFix adds a move to the planning, or returns why the shard must wait. Only the waits are of interest here.
    private static IEnumerable<Wait> FindWaits(MovePlanning planning, Shard shard, ShardChecker[] violatedCheckers)
    {
        foreach (var checker in violatedCheckers)
        {
            if (checker.PlanFix(planning, shard) is { } wait)
            {
                yield return wait;
            }
        }

        // A replica may also have to move because of its worker, for example in a drain.
        foreach (var checker in CheckerList.All.OfType<WorkerChecker>())
        {
            foreach (var workerId in shard.Replicas)
            {
                var worker = planning.Snapshot.Workers[workerId];
                var mayHaveToLeave = checker.FindShardsToMove(planning, worker).Any(other => other.Id == shard.Id);
                if (!mayHaveToLeave)
                {
                    continue;
                }

                if (checker.PlanFix(planning, worker, shard) is { } wait)
                {
                    yield return wait;
                }
            }
        }
    }
}
