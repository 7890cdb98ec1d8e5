using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Describes a <see cref="MovePlan"/> in sentences.</summary>
/// <param name="plan">The plan.</param>
/// <param name="plannedState">The state that the plan was made for.</param>
/// <param name="isHypothetical">Whether that state is only assumed, as in "what if worker 3 were down".</param>
internal sealed class MovePlanDescriber(MovePlan plan, PlacementSnapshot plannedState, bool isHypothetical)
{
    /// <summary>Describes the plan, and what else goes on in the cluster.</summary>
    /// <param name="snapshot">
    /// The state whose moves in progress, reshapes and freeze are mentioned. For "what if worker 3 were down", this is
    /// the real state. For a dry run, it is the planned state.
    /// </param>
    /// <param name="isDryRun">Whether this is a dry run, so that even the moves in progress may not be real.</param>
    public ImmutableArray<string> Describe(PlacementSnapshot snapshot, bool isDryRun)
    {
        var (findings, needsMoves) = DescribeFindings();

        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(Summarize(snapshot, needsMoves));
        if (!snapshot.MovingShards.IsEmpty)
        {
            var status = isDryRun ? "that would be in progress" : "already in progress";
            sentences.Add($"Not counted: {Plural.Of(snapshot.MovingShards.Count, "move")} {status}.");
        }

        sentences.AddRange(DescribeReshapes(snapshot));
        if (SpareWorkerWarnings.DescribeAfterMoves(plannedState, plan.Moves) is { } spareWarning)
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

    private (string[] Lines, bool NeedsMoves) DescribeFindings()
    {
        if (plan.OmitsFindings)
        {
            // Without the findings, assume that moves are needed.
            return (Lines: [MoveFindings.OmittedFindingsNote], NeedsMoves: true);
        }

        return MoveFindings.Describe(plannedState, plan.IsPartial, isHypothetical);
    }

    private string Summarize(PlacementSnapshot snapshot, bool needsMoves)
    {
        if (!plan.Moves.IsEmpty)
        {
            var countsByKind = plan.Moves.GroupBy(move => move.Kind).OrderBy(group => group.Key)
                .Select(group => InvariantText.Of($"{group.Count()} {MoveName.Of(group.Key)}"));
            return $"{Plural.Of(plan.Moves.Length, "move")}: {string.Join(", ", countsByKind)}.";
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
