using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>The moves that a state requires, as a dry run.</summary>
/// <param name="Revision">The revision of the state.</param>
/// <param name="Hash">
/// SHA-256, in lower-case hex, of the moves and the shard epochs that they are based on. Equal hashes mean equal moves.
/// </param>
/// <param name="Moves">The most urgent first.</param>
public sealed record MovePlan(long Revision, string Hash, ImmutableArray<MoveStart> Moves)
{
    /// <summary>The moves that could start now, ignoring any pauses that operators have set.</summary>
    public static MovePlan Next(PlacementSnapshot snapshot) =>
        Of(snapshot, snapshot.Freeze is null ? MovePlanner.Plan(snapshot with { Pauses = [] }) : []);

    /// <summary>All moves until nothing is left to do, regardless of the limits on concurrent moves.</summary>
    public static MovePlan Whole(PlacementSnapshot snapshot) =>
        Of(snapshot, snapshot.Freeze is null ? MovePlanner.PlanAll(snapshot with { Pauses = [] }) : []);

    /// <summary>Describes the plan in sentences.</summary>
    /// <param name="snapshot">The present state.</param>
    /// <param name="hypothetical">The state that the plan is for, if that is a hypothetical state.</param>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot, PlacementSnapshot? hypothetical = null)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        var kinds = Moves.GroupBy(move => move.Kind).OrderBy(group => group.Key)
            .Select(group => Sentence.Of($"{group.Count()} {MoveName.Of(group.Key)}"));
        var (notes, needsMoves) = ClusterNotes.Of(hypothetical ?? snapshot);
        sentences.Add(!Moves.IsEmpty ? $"{Wording.Count(Moves.Length, "move")}: {string.Join(", ", kinds)}."
            : !snapshot.MovingShards.IsEmpty ? "No further move can start now."
            : needsMoves ? "No move can start now."
            : "Nothing has to move.");
        if (!snapshot.MovingShards.IsEmpty)
        {
            sentences.Add($"Not counted: {Wording.Count(snapshot.MovingShards.Count, "move")} already in progress.");
        }

        var loads = LoadMap.Of(snapshot);
        foreach (var start in ReshapePlanner.Plan(snapshot, loads))
        {
            sentences.Add(Sentence.Of($"A {ReshapeName.Of(start)} will start: {start.Reason}."));
        }

        if (ReshapePlanner.FindBlockedReshape(snapshot, loads) is var (waiting, obstacle))
        {
            sentences.Add(Sentence.Of($"A {ReshapeName.Of(waiting)} waits: {obstacle}."));
        }

        if (SpareSentences.After(hypothetical ?? snapshot, Moves) is { } spare)
        {
            sentences.Add(Wording.AsSentence(spare));
        }

        sentences.AddRange(notes);
        if (snapshot.Freeze is { } freeze)
        {
            sentences.Add($"Nothing is planned while the cluster is frozen: {freeze.Reason}.");
        }

        return sentences.ToImmutable();
    }

    /// <summary>The state as it would be if some workers drained and others were down. Unknown ids are ignored.</summary>
    public static PlacementSnapshot Suppose(
        PlacementSnapshot snapshot, IReadOnlyCollection<ulong> draining, IReadOnlyCollection<ulong> down)
    {
        var workers = snapshot.Workers.ToBuilder();
        foreach (var id in draining)
        {
            Change(id, worker => worker with { DrainingSinceUnixMs = Math.Max(snapshot.ClockUnixMs, 1) });
        }

        var shards = snapshot.Shards.ToBuilder();
        foreach (var id in down)
        {
            Change(id, worker => worker with { Healthy = false, DownSinceUnixMs = Math.Max(snapshot.ClockUnixMs, 1) });
            foreach (var shardId in snapshot.Workers.GetValueOrDefault(id)?.Shards ?? [])
            {
                // The remaining replicas elect a leader among themselves and no longer report the dead leader.
                var shard = shards[shardId];
                shards[shardId] = shard.LeaderId == id && shard.Replicas.FirstOrDefault(replica => !down.Contains(replica)) is var next and not 0
                    ? shard with { LeaderId = next, LeaderViews = [] }
                    : shard;
            }
        }

        return snapshot with { Workers = workers.ToImmutable(), Shards = shards.ToImmutable() };

        void Change(ulong id, Func<Worker, Worker> change)
        {
            if (workers.GetValueOrDefault(id) is { } worker)
            {
                workers[id] = change(worker);
            }
        }
    }

    private static MovePlan Of(PlacementSnapshot snapshot, ImmutableArray<MoveStart> moves)
    {
        var text = new StringBuilder();
        foreach (var move in moves)
        {
            text.Append(CultureInfo.InvariantCulture, $"{move.ShardId} {move.Kind} {move.SourceId} {move.TargetId} {move.Epoch}\n");
        }

        return new MovePlan(
            snapshot.Revision, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString()))), moves);
    }
}
