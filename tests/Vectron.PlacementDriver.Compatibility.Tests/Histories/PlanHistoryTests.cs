using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// This build may plan other moves than the newest release. But they must be valid, and nodes that still run that
/// release must be able to read them.
/// </summary>
public sealed class PlanHistoryTests
{
    private const int EntriesBetweenPlans = 5;

    [Fact]
    public void Plan_AtTheNewestReleasedLevel_HasOnlyMovesThatTheReleaseAccepts()
    {
        var path = GoldenFiles.GetPath($"histories/level-{Release.Newest.FeatureLevel}.entries.gz");
        var plans = CommandHistory.ReadAll(path).SelectMany(Plan).ToArray();

        Assert.NotEmpty(plans);
        Assert.All(plans, plan =>
        {
            var machine = new PlacementStateMachine();
            machine.Restore(plan.State);
            var batch = new CommandBatch(plan.State.ClockUnixMs, [new Proposal(Guid.Empty, plan.Command)]);
            var outcome = machine.Apply(batch, plan.State.AppliedIndex + 1)[0];

            Assert.Null(plan.Command.CheckFeatureLevel(plan.State));
            Assert.True(
                outcome.Id == (ulong)plan.Command.Moves.Length,
                $"{plan.Position}: {outcome.Id} of {plan.Command.Moves.Length} moves started. {outcome.Message}");
        });
    }

    private static IEnumerable<PlannedMoves> Plan(CommandHistory history)
    {
        var machine = new PlacementStateMachine();
        foreach (var (index, entry) in history.Entries)
        {
            var canPlan = machine.Current is { FeatureLevel: >= FeatureLevels.OldestServed, Freeze: null };
            var shouldPlan = index % EntriesBetweenPlans == 0 || entry.Contains("\"startMoves\""u8);
            if (canPlan && shouldPlan && MovePlanner.Plan(machine.Current) is { IsEmpty: false } moves)
            {
                yield return new($"{history.Name}, before entry {index}", machine.Current, new StartMoves(moves));
            }

            _ = machine.Apply(entry.Batch, index);
        }
    }

    private sealed record PlannedMoves(string Position, PlacementSnapshot State, StartMoves Command);
}
