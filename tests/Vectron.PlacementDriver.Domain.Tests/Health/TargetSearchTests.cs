using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>Tests the cost of searches that find no target.</summary>
public sealed class TargetSearchTests
{
    private readonly PlacementSnapshot state = new Fleet(string.Join(' ', Enumerable.Repeat("a", 100))).Create().State;

    [Fact]
    public void ManyFailingSearches_EvaluateFewWorkers()
    {
        var planning = new MovePlanning(state, isLimited: true);
        var evaluations = 0;

        for (var i = 0; i < 10_000; i++)
        {
            Find(planning, _ => ++evaluations < 0).Should().BeNull();
        }

        evaluations.Should().BeLessThan(100_000, "a full search each time would evaluate a million workers");
    }

    [Fact]
    public void OnlySuitableWorker_IsFoundByALaterPlan()
    {
        var found = Enumerable.Range(0, 25).Select(second =>
        {
            var planning = new MovePlanning(state with { ClockUnixMs = state.ClockUnixMs + (second * 1000) }, isLimited: true);
            for (var i = 0; i < 1_100; i++)
            {
                Find(planning, _ => false);
            }

            return Find(planning, candidate => candidate.Id == 77)?.Id;
        });

        found.Should().Contain(77).And.Contain((ulong?)null);
    }

    private static Candidate? Find(MovePlanning planning, Func<Candidate, bool> accepts) => planning.Targets.Find(
        planning.Snapshot.Shards[1], MoveKind.Repair, sourceId: 0, neighbourLimit: null, accepts, test => planning.Pool.All.FirstOrDefault(test));
}
