using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>The progress of the cluster's replica moves.</summary>
/// <param name="Revision">The revision of the state.</param>
/// <param name="MovingShards">Shards with a move in progress, sorted by id.</param>
/// <param name="PlannedCount">Number of moves that are needed but have not started yet.</param>
/// <param name="RecentlyCompletedCount">
/// Number of moves completed in the last <see cref="RecentPeriodMs"/>. Moves that are no longer in the history are not
/// counted.
/// </param>
/// <param name="RemainingBytes">Bytes still to be copied, estimated from the memory that members use per replica; 0 when unknown.</param>
/// <param name="RemainingMs">Estimated milliseconds left at the recent rate; 0 when nothing is left, -1 when unknown.</param>
public sealed record MoveProgress(
    long Revision, ImmutableArray<Shard> MovingShards, int PlannedCount, int RecentlyCompletedCount, long RemainingBytes, long RemainingMs)
{
    /// <summary>The period in which a completed move counts as recent.</summary>
    public const long RecentPeriodMs = 600_000;

    /// <summary>Whether the forecast stopped early, so that <see cref="PlannedCount"/> and <see cref="RemainingBytes"/> are lower bounds.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Computes the progress from a snapshot.</summary>
    public static MoveProgress Of(PlacementSnapshot snapshot, CancellationToken cancellationToken = default)
    {
        ImmutableArray<Shard> moving = [.. snapshot.MovingShards.Select(id => snapshot.Shards[id]).Where(shard => shard.IsMoving)];
        var plan = MovePlan.CreateForAllMoves(snapshot, cancellationToken);
        var plannedMoves = plan.Moves;

        // A move with target 0 only removes a replica, so it copies nothing.
        var bytes = moving.Where(shard => shard.Move!.TargetId != 0).Sum(shard => EstimateReplicaBytes(snapshot, shard.Id))
            + plannedMoves.Where(move => move.TargetId != 0).Sum(move => EstimateReplicaBytes(snapshot, move.ShardId));
        return new MoveProgress(
            snapshot.Revision,
            moving,
            plannedMoves.Length,
            CountCompleted(snapshot),
            bytes,
            EstimateRemainingMs(snapshot, moving, plan))
        {
            IsPartial = plan.IsPartial,
        };
    }

    /// <summary>Describes the progress in sentences.</summary>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        var (findings, needsMoves) = MoveFindings.Describe(snapshot, IsPartial);
        sentences.Add(Summarize(snapshot, needsMoves));
        if (RemainingBytes > 0)
        {
            sentences.Add($"{(IsPartial ? "At least" : "About")} {Wording.FormatBytes(RemainingBytes)} remain to be copied.");
        }

        if (RemainingMs != 0)
        {
            sentences.Add(RemainingMs < 0
                ? "The remaining time cannot be estimated yet."
                : $"About {Wording.FormatDuration(RemainingMs)} left at the current pace.");
        }

        foreach (var reshape in snapshot.Reshapes.Values)
        {
            sentences.Add(InvariantText.Of($"The {ReshapeName.Of(reshape)} has been {ReshapeName.Of(reshape.Phase)} for {Wording.FormatDuration(snapshot.ClockUnixMs - reshape.PhaseSinceUnixMs)} and is waiting: {ReshapeObstacle.Find(snapshot, reshape)}."));
        }

        foreach (var pause in snapshot.Pauses)
        {
            sentences.Add($"{Scheduling.SchedulingKindName.Of(pause.Kind)} has been paused for {Wording.FormatDuration(snapshot.ClockUnixMs - pause.SinceUnixMs)}{(pause.Reason.IsEmpty ? "" : ": " + pause.Reason)}.");
        }

        sentences.AddRange(findings);
        if (snapshot.Freeze is { } freeze)
        {
            sentences.Add($"The cluster is frozen: {freeze.Reason}.");
        }

        return sentences.ToImmutable();
    }

    /// <summary>Describes what a shard's move is waiting for.</summary>
    public static string DescribeWait(PlacementSnapshot snapshot, Shard shard) =>
        MoveObstacle.Find(snapshot, shard) ?? "the next heartbeat of the shard's leader";

    private string Summarize(PlacementSnapshot snapshot, bool needsMoves)
    {
        var isIdle = MovingShards.IsEmpty && PlannedCount == 0 && snapshot.Reshapes.IsEmpty;
        if (isIdle)
        {
            return needsMoves ? "No move can start now." : "No moves are in progress or needed.";
        }

        var period = Wording.FormatDuration(RecentPeriodMs);
        return InvariantText.Of($"{Plural.Of(MovingShards.Length, "move")} in progress, {PlannedCount} more planned, ")
            + InvariantText.Of($"{RecentlyCompletedCount} completed in the last {period}.");
    }

    // Returns -1 if the time is unknown.
    private static long EstimateRemainingMs(PlacementSnapshot snapshot, ImmutableArray<Shard> moving, MovePlan plan)
    {
        if (moving.IsEmpty && plan.Moves.IsEmpty)
        {
            return 0;
        }

        var isPaused = moving.IsEmpty && !snapshot.Pauses.IsEmpty;
        return plan.IsPartial || isPaused ? -1 : MoveTimeEstimator.EstimateMs(snapshot, plan.Moves.Length);
    }

    private static int CountCompleted(PlacementSnapshot snapshot) => snapshot.History.Entries.Count(entry =>
        entry.Subject == HistorySubject.Move && entry.UnixMs > snapshot.ClockUnixMs - RecentPeriodMs && entry.Text.IndicatesCompletion);

    // Workers do not report bytes per shard, so divide a member's memory usage by its number of replicas.
    private static long EstimateReplicaBytes(PlacementSnapshot snapshot, ulong shardId)
    {
        foreach (var id in snapshot.Shards[shardId].Replicas)
        {
            if (snapshot.Workers.GetValueOrDefault(id) is { IsServing: true, Load.MemoryBytes: > 0, Shards.IsEmpty: false } worker)
            {
                return worker.Load.MemoryBytes / worker.Shards.Count;
            }
        }

        return 0;
    }
}
