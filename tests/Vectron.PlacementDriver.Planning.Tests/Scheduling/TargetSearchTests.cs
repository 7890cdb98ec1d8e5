using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests that the search for a move target stays cheap when no worker is suitable.</summary>
public sealed class TargetSearchTests
{
    private readonly PlacementSnapshot state = new Fleet(string.Join(' ', Enumerable.Repeat("a", 100))).CreateCollection().State;

    [Fact]
    public void ManyFailingSearches_EvaluateFewWorkers()
    {
        var planning = new MovePlanning(state, enforcesMoveLimits: true);
        var evaluations = 0;

        for (var i = 0; i < 10_000; i++)
        {
            FindTarget(planning, _ => ++evaluations < 0).Should().BeNull();
        }

        evaluations.Should().BeLessThan(100_000, "a full search each time would evaluate a million workers");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void SampledSearch_ThatMissesTheOnlySuitableWorker_FindsItInALaterPlan()
    {
        var foundIds = Enumerable.Range(0, 25).Select(elapsedSeconds =>
        {
            var planning = new MovePlanning(state with { ClockUnixMs = state.ClockUnixMs + (elapsedSeconds * 1000) }, enforcesMoveLimits: true);
            for (var i = 0; i < 1_100; i++)
            {
                FindTarget(planning, _ => false);
            }

            return FindTarget(planning, candidate => candidate.Id == 77)?.Id;
        });

        foundIds.Should().Contain(77).And.Contain((ulong?)null);
    }

    private static Candidate? FindTarget(MovePlanning planning, Func<Candidate, bool> accepts) => planning.Targets.Find(
        planning.Snapshot.Shards[1], MoveKind.Repair, sourceId: 0, neighbourLimit: null, Separation.Worker, accepts);
}
