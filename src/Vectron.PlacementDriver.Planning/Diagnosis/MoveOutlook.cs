using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>Says what the driver will do about a problem that moves can fix.</summary>
/// <param name="Text">The progress ("2 moves are in progress."), followed by the obstacles.</param>
/// <param name="Obstacles">Why other moves cannot start ("Shard 7 is waiting. No eligible worker: ...").</param>
/// <param name="Progress">The text without the waiting shard.</param>
/// <param name="WaitExplanation">Why that shard waits, which ends the text and the obstacles; may be empty.</param>
internal readonly record struct MoveOutlook(string Text, string Obstacles, string Progress, AdviceText WaitExplanation)
{
    // Planning a move for one shard may run the deciders on every worker, so an outlook covers only this many shards.
    // Later outlooks cover the remaining shards, once the first ones have moved.
    private const int MaxShardsToPlan = 32;

    /// <summary>Runs a checker's own planning code, so that the outlook always matches the real plan.</summary>
    /// <param name="planning">A scratch plan that is never executed.</param>
    /// <param name="kind">The kind of scheduling that fixes the problem.</param>
    /// <param name="movingCount">How many moves are already in progress.</param>
    /// <param name="shards">The shards that have the problem.</param>
    /// <param name="planFix">Adds a shard's move to the scratch plan, or returns why the shard has to wait.</param>
    /// <param name="estimate">Says how long the moves will take; null if there is nothing to say.</param>
    public static MoveOutlook Plan(
        MovePlanning planning, SchedulingKind kind, int movingCount,
        IEnumerable<Shard> shards, Func<Shard, Wait?> planFix, string? estimate)
    {
        var fixes = PlanFixes(shards, planFix);
        var progress = new List<string>();
        var obstacles = new List<string>();
        if (movingCount > 0)
        {
            var verb = movingCount == 1 ? "is" : "are";
            progress.Add($"{Plural.Of(movingCount, "move")} {verb} in progress.");
        }

        if (fixes.HasMove)
        {
            if (WaitExplainer.DescribeFreezeOrPause(planning.Snapshot, kind) is { } freezeOrPause)
            {
                obstacles.Add(freezeOrPause);
            }
            else
            {
                progress.Add(estimate ?? DescribeNextMoves(planning));
            }
        }
        else if (movingCount > 0 && estimate is not null)
        {
            progress.Add(estimate);
        }

        var textWithoutWait = string.Join(' ', progress.Concat(obstacles));
        AdviceText explanation = "";
        if (fixes.Waits.Count > 0)
        {
            // A wait that needs an operator matters more than a wait that will end by itself.
            var worst = fixes.Waits.FirstOrDefault(wait => !EndsByItself(planning, wait), defaultValue: fixes.Waits[0]);
            explanation = WaitExplainer.Explain(planning.Snapshot, worst);
            obstacles.Add(InvariantText.Of($"Shard {worst.Shard.Id} is waiting. {explanation}"));
        }

        var sentences = progress.Concat(obstacles);
        return new MoveOutlook(string.Join(' ', sentences), string.Join(' ', obstacles), textWithoutWait, explanation);
    }

    private static PlannedFixes PlanFixes(IEnumerable<Shard> shards, Func<Shard, Wait?> planFix)
    {
        var waits = new List<Wait>();
        var hasMove = false;
        foreach (var shard in shards.Where(shard => !shard.IsMoving).Take(MaxShardsToPlan))
        {
            if (planFix(shard) is { } wait)
            {
                waits.Add(wait);
            }
            else
            {
                hasMove = true;
            }
        }

        return new PlannedFixes(hasMove, waits);
    }

    private static string DescribeNextMoves(MovePlanning planning) => planning.Snapshot.MovingShards.IsEmpty
        ? "The moves are about to start, unless the driver has only just elected its leader."
        : "Further moves start as the limits on concurrent moves allow.";

    private static bool EndsByItself(MovePlanning planning, Wait wait)
    {
        var endsWithTime = wait.Reason is WaitReason.NotDeadYet or WaitReason.GracePeriod;
        var hasAnotherMovePlanned = planning.IsPlanned(wait.Shard);
        return endsWithTime || hasAnotherMovePlanned;
    }

    private readonly record struct PlannedFixes(bool HasMove, List<Wait> Waits);
}
