using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Progress of the moves.</summary>
/// <param name="Revision">The revision of the state.</param>
/// <param name="OnTheirWay">Shards with a move in progress, ascending.</param>
/// <param name="Wanted">Number of moves that the state requires and that have not started.</param>
/// <param name="CompletedLately">Number of moves completed in the last <see cref="RecentPeriodMs"/>, as far as the history goes back.</param>
/// <param name="BytesLeft">Bytes still to be copied, estimated from the memory that members use per replica; 0 when unknown.</param>
/// <param name="MsLeft">Estimated milliseconds left at the recent pace; 0 when nothing is left, -1 when unknown.</param>
public sealed record MoveProgress(
    long Revision, ImmutableArray<Shard> OnTheirWay, int Wanted, int CompletedLately, long BytesLeft, long MsLeft)
{
    /// <summary>The longest period over which the pace is measured.</summary>
    public const long RecentPeriodMs = 600_000;

    /// <summary>Measures the progress in a state.</summary>
    public static MoveProgress Of(PlacementSnapshot snapshot)
    {
        ImmutableArray<Shard> moving = [.. snapshot.MovingShards.Select(id => snapshot.Shards[id]).Where(shard => shard.IsMoving)];
        var wanted = MovePlan.Whole(snapshot).Moves;
        var (completed, pace) = (CountCompleted(snapshot), MovePace.Of(snapshot, RecentPeriodMs));
        var remainingMoves = moving.Length + wanted.Length;
        var bytes = moving.Where(shard => shard.Move!.TargetId != 0).Sum(shard => BytesOf(snapshot, shard.Id))
            + wanted.Where(move => move.TargetId != 0).Sum(move => BytesOf(snapshot, move.ShardId));
        return new MoveProgress(
            snapshot.Revision,
            moving,
            wanted.Length,
            completed,
            bytes,
            remainingMoves == 0 ? 0 : pace.Completed == 0 || (moving.IsEmpty && !snapshot.Pauses.IsEmpty) ? -1 : Math.Max(remainingMoves * pace.ElapsedMs / pace.Completed, 1_000));
    }

    /// <summary>Describes the progress in sentences.</summary>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        var (notes, needsMoves) = ClusterNotes.Of(snapshot);
        sentences.Add(OnTheirWay.IsEmpty && Wanted == 0 && snapshot.Reshapes.IsEmpty
            ? needsMoves ? "No move can start now." : "No moves are in progress or needed."
            : Sentence.Of($"{Wording.Count(OnTheirWay.Length, "move")} in progress, {Wanted} more planned, {CompletedLately} completed in the last {Wording.Duration(RecentPeriodMs)}."));
        if (BytesLeft > 0)
        {
            sentences.Add($"About {Wording.Bytes(BytesLeft)} remain to be copied.");
        }

        if (MsLeft != 0)
        {
            sentences.Add(MsLeft < 0
                ? "No estimate yet."
                : $"About {Wording.Duration(MsLeft)} left at the current pace.");
        }

        foreach (var reshape in snapshot.Reshapes.Values)
        {
            sentences.Add(Sentence.Of($"The {ReshapeName.Of(reshape)} has been {ReshapeName.Of(reshape.Phase)} for {Wording.Duration(snapshot.ClockUnixMs - reshape.PhaseSinceUnixMs)} and is waiting: {ReshapeObstacle.Find(snapshot, reshape)}."));
        }

        foreach (var pause in snapshot.Pauses)
        {
            sentences.Add($"{Scheduling.SchedulingName.Of(pause.Kind)} has been paused for {Wording.Duration(snapshot.ClockUnixMs - pause.SinceUnixMs)}{(pause.Reason.IsEmpty ? "" : ": " + pause.Reason)}.");
        }

        sentences.AddRange(notes);
        if (snapshot.Freeze is { } freeze)
        {
            sentences.Add($"The cluster is frozen: {freeze.Reason}.");
        }

        return sentences.ToImmutable();
    }

    /// <summary>Says what a move waits for.</summary>
    public static string WaitsFor(PlacementSnapshot snapshot, Shard shard) =>
        MoveObstacle.Find(snapshot, shard) ?? "the next heartbeat of the shard's leader";

    private static int CountCompleted(PlacementSnapshot snapshot) => snapshot.History.Entries.Count(entry =>
        entry.Subject == HistorySubject.Move && entry.UnixMs > snapshot.ClockUnixMs - RecentPeriodMs && entry.Text.SaysCompleted);

    // The memory of a member divided by its number of replicas, because workers do not report bytes per shard.
    private static long BytesOf(PlacementSnapshot snapshot, ulong shardId)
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
