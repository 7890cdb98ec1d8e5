using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

public sealed class MoveTimeEstimatorTests
{
    private const long StepMs = 5_000;

    private readonly Fleet fleet = new("a a a a a a");

    public MoveTimeEstimatorTests()
    {
        // A drain then takes six waves of moves. No estimate is known during the first.
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 288)]));
        fleet.CreateCollection();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Estimate_AtEveryStepOfADrain_IsCloseOrUnknown()
    {
        fleet.Cluster.Apply(new DrainWorker(1));

        ShouldEstimateTheRestOfTheDrain();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(8)]
    [Trait("Category", "Long")]
    public void Estimate_AfterMovesWereHeldUp_IgnoresTheDelay(int minutes)
    {
        fleet.Workers.FallingBehind.UnionWith([2UL, 3UL, 4UL, 5UL, 6UL]);
        fleet.Cluster.Apply(new DrainWorker(1));
        fleet.RunMinutes(minutes);
        fleet.Workers.FallingBehind.Clear();

        ShouldEstimateTheRestOfTheDrain();
    }

    [Fact]
    public void Estimate_WhileAllMovesAreHeldUp_IsUnknown()
    {
        fleet.Cluster.Apply(new DrainWorker(1));
        fleet.Workers.RunUntil(() => MoveProgress.Of(fleet.State).RemainingMs >= 0);

        fleet.Workers.FallingBehind.UnionWith([2UL, 3UL, 4UL, 5UL, 6UL]);
        fleet.RunMinutes(5);

        MoveProgress.Of(fleet.State).RemainingMs.Should().Be(-1);
    }

    private void ShouldEstimateTheRestOfTheDrain()
    {
        var estimates = new List<(long UnixMs, long RemainingMs)>();
        while (!fleet.Cluster.Worker(1).Shards.IsEmpty)
        {
            estimates.Should().HaveCountLessThan(500);
            estimates.Add((fleet.Cluster.UnixMs, MoveProgress.Of(fleet.State).RemainingMs));
            fleet.Workers.RunFor(StepMs);
        }

        var known = estimates.Where(estimate => estimate.RemainingMs >= 0)
            .Select(estimate => (Estimated: estimate.RemainingMs, Actual: fleet.Cluster.UnixMs - estimate.UnixMs)).ToArray();
        known.Should().OnlyContain(time => Math.Abs(time.Estimated - time.Actual) <= (time.Actual / 2) + (3 * StepMs))
            .And.HaveCountGreaterThan(estimates.Count / 3);
    }
}
