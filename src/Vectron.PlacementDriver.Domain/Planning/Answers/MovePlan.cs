using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Validation;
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

    // Whether planning finished, but was so costly that Describe skips the health findings, which are costly too.
    private bool OmitsFindings { get; init; }

    /// <summary>Plans the moves that could start now, ignoring any pauses that operators have set.</summary>
    public static MovePlan CreateForNextMoves(
        PlacementSnapshot snapshot, CancellationToken cancellationToken = default) =>
        Create(snapshot, enforcesMoveLimits: true, cancellationToken);

    /// <summary>Plans all necessary moves, regardless of the limits on concurrent moves. The result may be partial.</summary>
    public static MovePlan CreateForAllMoves(
        PlacementSnapshot snapshot, CancellationToken cancellationToken = default) =>
        Create(snapshot, enforcesMoveLimits: false, cancellationToken);

    /// <summary>Describes the moves that are needed after a change; empty if they are the same as before.</summary>
    public static ImmutableArray<string> DescribeChange(
        PlacementSnapshot before, PlacementSnapshot after, CancellationToken cancellationToken = default)
    {
        var plan = CreateForAllMoves(after, cancellationToken);
        var mayDiffer = plan.IsPartial || plan.Hash != CreateForAllMoves(before, cancellationToken).Hash;
        if (!mayDiffer)
        {
            return [];
        }

        return plan.BuildSentences(after, hypothetical: after, areStartedMovesHypothetical: true);
    }

    /// <summary>Describes the plan in sentences.</summary>
    /// <param name="snapshot">The current state.</param>
    /// <param name="hypothetical">
    /// The state that the plan was made for, such as "worker 3 is down"; null if that is the real state. If
    /// <paramref name="snapshot"/> is this same state, its moves in progress are hypothetical too.
    /// </param>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot, PlacementSnapshot? hypothetical = null) =>
        BuildSentences(snapshot, hypothetical, areStartedMovesHypothetical: ReferenceEquals(snapshot, hypothetical));

    private ImmutableArray<string> BuildSentences(
        PlacementSnapshot snapshot, PlacementSnapshot? hypothetical, bool areStartedMovesHypothetical)
    {
        var plannedState = hypothetical ?? snapshot;
        var (findings, needsMoves) = DescribeFindings(plannedState, isHypothetical: hypothetical is not null);

        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(Summarize(snapshot, needsMoves));
        if (!snapshot.MovingShards.IsEmpty)
        {
            var status = areStartedMovesHypothetical ? "that would be in progress" : "already in progress";
            sentences.Add($"Not counted: {Plural.Of(snapshot.MovingShards.Count, "move")} {status}.");
        }

        sentences.AddRange(DescribeReshapes(snapshot));
        if (SpareWorkerWarnings.DescribeAfterMoves(plannedState, Moves) is { } spareWarning)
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
        var withDraining = HypotheticalState.WithDrainingWorkers(snapshot, drainingIds);
        return HypotheticalState.WithDownWorkers(withDraining, downIds);
    }

    private static MovePlan Create(
        PlacementSnapshot snapshot, bool enforcesMoveLimits, CancellationToken cancellationToken)
    {
        var planning = new MovePlanning(snapshot with { Pauses = [] }, enforcesMoveLimits, cancellationToken);
        var moves = snapshot.Freeze is null ? MovePlanner.Plan(planning) : [];
        return new MovePlan(snapshot.Revision, ComputeHash(moves), moves)
        {
            IsPartial = planning.IsPartial,
            OmitsFindings = planning.Budget.IsExhausted && !planning.IsPartial,
        };
    }

    private static string ComputeHash(ImmutableArray<MoveStart> moves)
    {
        var text = new StringBuilder();
        foreach (var move in moves)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"{move.ShardId} {move.Kind} {move.SourceId} {move.TargetId} {move.Epoch}\n");
        }

        var bytes = Encoding.UTF8.GetBytes(text.ToString());
        return Convert.ToHexStringLower(SHA256.HashData(bytes));
    }

    private (string[] Lines, bool NeedsMoves) DescribeFindings(PlacementSnapshot plannedState, bool isHypothetical)
    {
        if (OmitsFindings)
        {
            // Without the findings, assume that moves are needed.
            return (Lines: [MoveFindings.OmittedFindingsNote], NeedsMoves: true);
        }

        return MoveFindings.Describe(plannedState, IsPartial, isHypothetical);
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

    private static IEnumerable<string> DescribeReshapes(PlacementSnapshot snapshot)
    {
        var loads = LoadMap.Of(snapshot);
        foreach (var start in ReshapePlanner.Plan(snapshot, loads))
        {
            yield return InvariantText.Of($"A {ReshapeName.Of(start)} is due: {start.Reason}.");
        }

        if (ReshapePlanner.FindBlockedReshape(snapshot, loads) is { } blocked)
        {
            yield return InvariantText.Of($"A {ReshapeName.Of(blocked.Start)} is waiting: {blocked.Obstacle}.");
        }
    }
}
