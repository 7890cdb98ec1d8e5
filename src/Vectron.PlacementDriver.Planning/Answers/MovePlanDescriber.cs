using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Describes a <see cref="MovePlan"/> in sentences, along with what else goes on in the cluster.</summary>
internal static class MovePlanDescriber
{
    private enum Mode
    {
        Real,
        WhatIf,
        DryRun,
        DryRunOfDrain,
    }

    /// <summary>Describes a plan that was made for the real state.</summary>
    public static ImmutableArray<string> DescribeReal(
        MovePlan plan, PlacementSnapshot real, List<string>? waitReasons) =>
        Describe(plan, Mode.Real, planInput: real, stateOfOngoingWork: real, waitReasons);

    /// <summary>Describes a plan that was made for an assumed state, as in "what if worker 3 were down".</summary>
    public static ImmutableArray<string> DescribeWhatIf(
        MovePlan plan, PlacementSnapshot real, PlacementSnapshot assumed, List<string>? waitReasons) =>
        Describe(plan, Mode.WhatIf, planInput: assumed, stateOfOngoingWork: real, waitReasons);

    /// <summary>Describes a plan for the state after a dry run. Even its moves in progress may not be real.</summary>
    public static ImmutableArray<string> DescribeDryRun(
        MovePlan plan, PlacementSnapshot after, List<string>? waitReasons) =>
        Describe(plan, Mode.DryRun, planInput: after, stateOfOngoingWork: after, waitReasons);

    /// <summary>
    /// Like <see cref="DescribeDryRun"/>, but says nothing of spare workers. The drain's warning counts the shards that
    /// will have none after its moves, and a count from before them would contradict it.
    /// </summary>
    public static ImmutableArray<string> DescribeDryRunOfDrain(
        MovePlan plan, PlacementSnapshot after, List<string>? waitReasons) =>
        Describe(plan, Mode.DryRunOfDrain, planInput: after, stateOfOngoingWork: after, waitReasons);

    private static ImmutableArray<string> Describe(
        MovePlan plan, Mode mode, PlacementSnapshot planInput, PlacementSnapshot stateOfOngoingWork,
        List<string>? waitReasons)
    {
        var (findings, needsMoves) = DescribeFindings(plan, mode, planInput, waitReasons);
        var ongoingMoveCount = stateOfOngoingWork.MovingShards.Count;

        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(Summarize(plan, ongoingMoveCount, needsMoves));
        if (ongoingMoveCount > 0)
        {
            var status = mode is Mode.Real or Mode.WhatIf ? "already in progress" : "that would be in progress";
            sentences.Add($"Not counted: {Plural.Of(ongoingMoveCount, "move")} {status}.");
        }

        sentences.AddRange(DescribeReshapes(stateOfOngoingWork));
        var mentionsSpares = mode != Mode.DryRunOfDrain;
        if (mentionsSpares && SpareWorkerWarnings.DescribeAfterMoves(planInput, plan.Moves) is { } spareWarning)
        {
            sentences.Add(Wording.ToSentence(spareWarning));
        }

        sentences.AddRange(findings);
        if (plan.Focus is not null)
        {
            sentences.Add(
                "To limit the cost, only the collections that this change concerns were checked, so the real plan may "
                + "have many more moves. After the change, 'vectron-pd plan' covers all.");
        }

        if (stateOfOngoingWork.Freeze is { } freeze)
        {
            sentences.Add($"Nothing is planned while the cluster is frozen: {freeze.Reason}.");
        }

        return sentences.ToImmutable();
    }

    // NeedsMoves says whether any finding calls for a move. If the findings are skipped, that is assumed.
    private static (string[] Lines, bool NeedsMoves) DescribeFindings(
        MovePlan plan, Mode mode, PlacementSnapshot planInput, List<string>? waitReasons)
    {
        if (plan.IsPartial)
        {
            return (Lines: [MoveFindings.PartialForecastNote], NeedsMoves: true);
        }

        if (plan.IsTooCostlyToExplain)
        {
            return (Lines: [MoveFindings.OmittedFindingsNote], NeedsMoves: true);
        }

        return mode == Mode.Real
            ? MoveFindings.DescribeReal(planInput, waitReasons)
            : MoveFindings.DescribeHypothetical(
                planInput, plan.Focus, mentionsSpares: mode != Mode.DryRunOfDrain, waitReasons);
    }

    private static string Summarize(MovePlan plan, int ongoingMoveCount, bool needsMoves)
    {
        if (!plan.Moves.IsEmpty)
        {
            var countsByKind = plan.Moves.GroupBy(move => move.Kind).OrderBy(group => group.Key)
                .Select(group => InvariantText.Of($"{group.Count()} {MoveName.Of(group.Key)}"));
            return $"{Plural.Of(plan.Moves.Length, "move")}: {string.Join(", ", countsByKind)}.";
        }

        if (ongoingMoveCount > 0)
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
