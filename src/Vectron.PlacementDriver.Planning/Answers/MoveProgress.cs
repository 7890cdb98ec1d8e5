using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>The progress of the cluster's replica moves.</summary>
/// <param name="Revision">The revision of the state.</param>
/// <param name="MovingShards">Shards with a move in progress, sorted by id.</param>
/// <param name="PlannedCount">Number of moves that are needed and possible, but have not started yet.</param>
/// <param name="RecentlyCompletedCount">
/// Number of moves completed in the last <see cref="RecentPeriodMs"/>. Moves that are no longer in the history are not
/// counted.
/// </param>
/// <param name="RemainingBytes">Bytes still to be copied, estimated from the memory that members use per replica; 0 when unknown.</param>
/// <param name="RemainingMs">Estimated milliseconds left at the recent rate; 0 when nothing is left, -1 when unknown.</param>
public sealed record MoveProgress(
    long Revision,
    ImmutableArray<Shard> MovingShards,
    int PlannedCount,
    int RecentlyCompletedCount,
    long RemainingBytes,
    long RemainingMs)
{
    /// <summary>The period in which a completed move counts as recent.</summary>
    public const long RecentPeriodMs = 600_000;

    /// <summary>
    /// Whether planning stopped early to limit its cost. <see cref="PlannedCount"/> and <see cref="RemainingBytes"/>
    /// are then lower bounds.
    /// </summary>
    public bool IsPartial { get; init; }

    /// <summary>How long repairs and drains will take, and what limits them; empty if none is under way.</summary>
    public string Outlook { get; private init; } = "";

    // Whether the outlook's time is that of all moves, because only repairs and drains are planned.
    private bool DoesOutlookCoverPlan { get; init; }

    /// <summary>Computes the progress from a snapshot.</summary>
    public static MoveProgress Of(PlacementSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        // The snapshot also lists retiring shards, whose moves do not count.
        var shardsWithMove = snapshot.MovingShards.Select(id => snapshot.Shards[id]);
        var moving = shardsWithMove.Where(shard => shard.IsMoving).ToImmutableArray();
        var plan = MovePlan.CreateForAllMoves(snapshot, cancellationToken);
        var backlog = MoveBacklog.Find(new HealthContext(snapshot));
        return new MoveProgress(
            snapshot.Revision,
            moving,
            PlannedCount: plan.Moves.Length,
            CountRecentlyCompleted(snapshot),
            EstimateRemainingBytes(snapshot, moving, plan),
            EstimateRemainingMs(snapshot, moving, plan, backlog))
        {
            IsPartial = plan.IsPartial,
            Outlook = backlog?.Describe() ?? "",
            DoesOutlookCoverPlan = backlog?.WaitingCount >= plan.Moves.Length,
        };
    }

    private static int CountRecentlyCompleted(PlacementSnapshot snapshot)
    {
        var periodStartUnixMs = snapshot.ClockUnixMs - RecentPeriodMs;
        return snapshot.History.Entries
            .Where(entry => entry.Subject == HistorySubject.Move && entry.UnixMs > periodStartUnixMs)
            .Count(entry => entry.Text.IndicatesCompletion);
    }

    private static long EstimateRemainingBytes(PlacementSnapshot snapshot, ImmutableArray<Shard> moving, MovePlan plan)
    {
        // A move with target 0 only removes a replica, so it copies nothing.
        var bytesInProgress = moving
            .Where(shard => shard.Move!.TargetId != 0)
            .Sum(shard => EstimateReplicaBytes(snapshot, shard.Id));
        var plannedBytes = plan.Moves
            .Where(move => move.TargetId != 0)
            .Sum(move => EstimateReplicaBytes(snapshot, move.ShardId));
        return bytesInProgress + plannedBytes;
    }

    // Workers do not report bytes per shard, so divide a member's memory usage by its number of replicas.
    private static long EstimateReplicaBytes(PlacementSnapshot snapshot, ulong shardId)
    {
        foreach (var id in snapshot.Shards[shardId].Replicas)
        {
            var worker = snapshot.Workers.GetValueOrDefault(id);
            if (worker is { IsServing: true, Load.MemoryBytes: > 0, Shards.IsEmpty: false })
            {
                return worker.Load.MemoryBytes / worker.Shards.Count;
            }
        }

        return 0;
    }

    private static long EstimateRemainingMs(
        PlacementSnapshot snapshot, ImmutableArray<Shard> moving, MovePlan plan, MoveBacklog? backlog)
    {
        if (moving.IsEmpty && plan.Moves.IsEmpty)
        {
            return 0;
        }

        var isPaused = moving.IsEmpty && !snapshot.Pauses.IsEmpty;
        if (plan.IsPartial || isPaused)
        {
            return MoveTimeEstimator.Unknown;
        }

        return backlog?.EstimateMs(plan.Moves.Length) ?? MoveTimeEstimator.EstimateMs(snapshot, plan.Moves.Length);
    }

    /// <summary>Describes the progress in sentences.</summary>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot) => Judge(snapshot, waitReasons: null).Sentences;

    /// <summary>Judges the goal that no move is in progress or needed, and describes the progress.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="waitReasons">Receives the reasons for waits, with which some sentences end.</param>
    public (GoalStatus Status, ImmutableArray<string> Sentences) Judge(
        PlacementSnapshot snapshot, List<string>? waitReasons)
    {
        var (findings, hasFindingThatNeedsMove) = IsPartial
            ? (Lines: [MoveFindings.PartialForecastNote], NeedsMoves: true)
            : MoveFindings.DescribeReal(snapshot, waitReasons);
        var summary = Summarize(snapshot, hasFindingThatNeedsMove);

        // A frozen cluster plans nothing, whatever it needs.
        var status = IsIdle(snapshot) && !hasFindingThatNeedsMove && snapshot.Freeze is null
            ? GoalStatus.Reached
            : new GoalStatus(MovingShards.Length + PlannedCount, GoalVerdict.Pending, summary);
        return (status, Describe(snapshot, summary, findings));
    }

    private bool IsIdle(PlacementSnapshot snapshot) =>
        MovingShards.IsEmpty && PlannedCount == 0 && snapshot.Reshapes.IsEmpty;

    private ImmutableArray<string> Describe(PlacementSnapshot snapshot, string summary, string[] findings)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(summary);
        if (RemainingBytes > 0)
        {
            var qualifier = IsPartial ? "At least" : "About";
            sentences.Add($"{qualifier} {Wording.FormatBytes(RemainingBytes)} remain to be copied.");
        }

        var isTimeUnknown = RemainingMs < 0;
        if (isTimeUnknown && Outlook.Length == 0)
        {
            sentences.Add("The remaining time cannot be estimated yet.");
        }
        else if (RemainingMs > 0 && !DoesOutlookCoverPlan)
        {
            sentences.Add($"About {MoveTimeEstimator.Format(RemainingMs)} left at the current pace.");
        }

        if (Outlook.Length > 0)
        {
            sentences.Add(Outlook);
        }

        sentences.AddRange(SplitProgress.DescribeAll(snapshot).Select(split => split.Text));
        sentences.AddRange(snapshot.Pauses.Select(pause => DescribePause(snapshot, pause)));
        sentences.AddRange(findings);
        if (snapshot.Freeze is { } freeze)
        {
            sentences.Add($"The cluster is frozen: {freeze.Reason}.");
        }

        return sentences.ToImmutable();
    }

    /// <summary>Describes what a shard's move is waiting for.</summary>
    public static string DescribeWait(PlacementSnapshot snapshot, Shard shard)
    {
        var obstacle = MoveObstacle.Find(snapshot, shard);
        if (obstacle?.Code == MessageCode.SourceInCachedRoutes)
        {
            var secondsLeft = (RouteGrace.GetTimeLeftMs(snapshot, shard.Move!) + 999) / 1000;
            return InvariantText.Of($"{obstacle}, for another {secondsLeft} s");
        }

        return obstacle ?? "the next heartbeat of the shard's leader";
    }

    private string Summarize(PlacementSnapshot snapshot, bool hasFindingThatNeedsMove)
    {
        if (IsIdle(snapshot))
        {
            // A health finding can call for a move that cannot be planned, for example for lack of a target.
            return hasFindingThatNeedsMove ? "No move can start now." : "No moves are in progress or needed.";
        }

        var period = Wording.FormatDuration(RecentPeriodMs);
        return InvariantText.Of($"{Plural.Of(MovingShards.Length, "move")} in progress, {PlannedCount} more planned, ")
            + InvariantText.Of($"{RecentlyCompletedCount} completed in the last {period}.");
    }

    private static string DescribePause(PlacementSnapshot snapshot, SchedulingPause pause)
    {
        var duration = Wording.FormatDuration(snapshot.ClockUnixMs - pause.SinceUnixMs);
        var reason = pause.Reason.IsEmpty ? "" : $": {pause.Reason}";
        return $"{SchedulingKindName.Of(pause.Kind)} has been paused for {duration}{reason}.";
    }
}
