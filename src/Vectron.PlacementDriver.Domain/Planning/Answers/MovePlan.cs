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
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>The moves that the cluster needs. Creating a plan does not start any move.</summary>
/// <param name="Revision">The revision of the state.</param>
/// <param name="Hash">
/// SHA-256, in lower-case hex, of the moves and the shard epochs that they are based on. Equal hashes mean equal moves.
/// </param>
/// <param name="Moves">The moves, most urgent first.</param>
public sealed record MovePlan(long Revision, string Hash, ImmutableArray<MoveStart> Moves)
{
    /// <summary>Whether planning stopped early to limit its cost, so that more moves may be needed.</summary>
    public bool IsPartial { get; init; }

    // Whether planning used up its PlanBudget. CreateForAllMoves then stops, and its plan is partial.
    // CreateForNextMoves goes on, so its plan can be over budget without being partial.
    private bool IsOverBudget { get; init; }

    /// <summary>Plans the moves that could start now, ignoring any pauses that operators have set.</summary>
    public static MovePlan CreateForNextMoves(PlacementSnapshot snapshot, CancellationToken cancellationToken = default) =>
        Create(snapshot, enforcesMoveLimits: true, cancellationToken);

    /// <summary>Plans all necessary moves, regardless of the limits on concurrent moves. The result may be partial.</summary>
    public static MovePlan CreateForAllMoves(PlacementSnapshot snapshot, CancellationToken cancellationToken = default) =>
        Create(snapshot, enforcesMoveLimits: false, cancellationToken);

    /// <summary>Describes the moves that are needed after a change; empty if they are the same as before.</summary>
    public static ImmutableArray<string> DescribeChange(
        PlacementSnapshot before, PlacementSnapshot after, CancellationToken cancellationToken = default)
    {
        var plan = CreateForAllMoves(after, cancellationToken);
        var mayDiffer = plan.IsPartial || plan.Hash != CreateForAllMoves(before, cancellationToken).Hash;

        // The description assumes that the change is made, so the hypothetical state is also the current state.
        return mayDiffer ? plan.Describe(snapshot: after, hypothetical: after) : [];
    }

    /// <summary>Describes the plan in sentences.</summary>
    /// <param name="snapshot">The current state.</param>
    /// <param name="hypothetical">The hypothetical state that the plan was made for; null if there is none.</param>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot, PlacementSnapshot? hypothetical = null)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();

        // A plan of the next moves that is over budget skips the costly findings, and assumes that moves are needed.
        var (findings, needsMoves) = IsOverBudget && !IsPartial
            ? ([MoveFindings.OmittedFindingsNote], true)
            : MoveFindings.Describe(hypothetical ?? snapshot, IsPartial, isHypothetical: hypothetical is not null);
        sentences.Add(Summarize(snapshot, needsMoves));

        // DescribeChange passes the hypothetical state as both arguments. Its moves in progress are hypothetical too.
        if (!snapshot.MovingShards.IsEmpty)
        {
            sentences.Add($"Not counted: {Plural.Of(snapshot.MovingShards.Count, "move")} {(ReferenceEquals(snapshot, hypothetical) ? "that would be" : "already")} in progress.");
        }

        var loads = LoadMap.Of(snapshot);
        foreach (var start in ReshapePlanner.Plan(snapshot, loads))
        {
            sentences.Add(InvariantText.Of($"A {ReshapeName.Of(start)} is due: {start.Reason}."));
        }

        if (ReshapePlanner.FindBlockedReshape(snapshot, loads) is var (blockedReshape, obstacle))
        {
            sentences.Add(InvariantText.Of($"A {ReshapeName.Of(blockedReshape)} is waiting: {obstacle}."));
        }

        if (SpareWorkerWarnings.DescribeAfterMoves(hypothetical ?? snapshot, Moves) is { } spareWarning)
        {
            sentences.Add(Wording.ToSentence(spareWarning));
        }

        sentences.AddRange(findings);
        if (snapshot.Freeze is { } freeze)
        {
            sentences.Add($"Nothing is planned while the cluster is frozen: {freeze.Reason}.");
        }

        return sentences.ToImmutable();
    }

    /// <summary>Returns a state in which the given workers are draining or down. Unknown ids are ignored.</summary>
    public static PlacementSnapshot CreateHypotheticalState(
        PlacementSnapshot snapshot, IReadOnlyCollection<ulong> drainingIds, IReadOnlyCollection<ulong> downIds)
    {
        // The times below are at least 1, because 0 would mean that the worker is not draining, or not down.
        var workers = snapshot.Workers.ToBuilder();
        foreach (var id in drainingIds)
        {
            UpdateWorker(id, worker => worker with { DrainingSinceUnixMs = Math.Max(snapshot.ClockUnixMs, 1) });
        }

        var shards = snapshot.Shards.ToBuilder();
        foreach (var id in downIds)
        {
            UpdateWorker(id, worker => worker with { Healthy = false, DownSinceUnixMs = Math.Max(snapshot.ClockUnixMs, 1) });
            foreach (var shardId in snapshot.Workers.GetValueOrDefault(id)?.Shards ?? [])
            {
                // The remaining replicas elect a leader among themselves and no longer report the dead leader.
                var shard = shards[shardId];
                if (shard.LeaderId != id)
                {
                    continue;
                }

                var newLeaderId = shard.Replicas.FirstOrDefault(replica => !downIds.Contains(replica));
                if (newLeaderId != 0)
                {
                    shards[shardId] = shard with { LeaderId = newLeaderId, LeaderViews = [] };
                }
            }
        }

        return snapshot with { Workers = workers.ToImmutable(), Shards = shards.ToImmutable() };

        void UpdateWorker(ulong id, Func<Worker, Worker> update)
        {
            if (workers.GetValueOrDefault(id) is { } worker)
            {
                workers[id] = update(worker);
            }
        }
    }

    private static MovePlan Create(PlacementSnapshot snapshot, bool enforcesMoveLimits, CancellationToken cancellationToken)
    {
        var planning = new MovePlanning(snapshot with { Pauses = [] }, enforcesMoveLimits, cancellationToken);
        var moves = snapshot.Freeze is null ? MovePlanner.Plan(planning) : [];
        var text = new StringBuilder();
        foreach (var move in moves)
        {
            text.Append(CultureInfo.InvariantCulture, $"{move.ShardId} {move.Kind} {move.SourceId} {move.TargetId} {move.Epoch}\n");
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())));
        return new MovePlan(snapshot.Revision, hash, moves) { IsPartial = planning.IsPartial, IsOverBudget = planning.Budget.IsExhausted };
    }

    private string Summarize(PlacementSnapshot snapshot, bool needsMoves)
    {
        if (!Moves.IsEmpty)
        {
            var countsByKind = Moves.GroupBy(move => move.Kind).OrderBy(group => group.Key)
                .Select(group => InvariantText.Of($"{group.Count()} {MoveName.Of(group.Key)}"));
            return $"{Plural.Of(Moves.Length, "move")}: {string.Join(", ", countsByKind)}.";
        }

        if (!snapshot.MovingShards.IsEmpty)
        {
            return "No further move can start now.";
        }

        return needsMoves ? "No move can start now." : "Nothing has to move.";
    }
}
