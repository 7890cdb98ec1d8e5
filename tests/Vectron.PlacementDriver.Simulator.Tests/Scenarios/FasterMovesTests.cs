using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.State;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Grows a cluster from three workers to six in virtual time, with default settings. One worker leads all shards.
/// </summary>
public sealed class FasterMovesTests(ITestOutputHelper output)
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(40);

    [Theory]
    [InlineData(false, false, 480)]
    [InlineData(true, false, 150)]
    [InlineData(true, true, 150)]
    [Trait("Category", "Long")]
    public void Growth_Of150Tenants_EndsInTime_AndFailsNoRequest(bool isPrompt, bool hasLearners, int maxSeconds)
    {
        var scenario = CreateGrowth(tenants: 150) with { Prompt = isPrompt, Learners = hasLearners };
        var (first, last) = (TimeSpan.Zero, TimeSpan.Zero);

        var report = Play(scenario, (now, state) =>
        {
            if (!state.MovingShards.IsEmpty)
            {
                (first, last) = (first == TimeSpan.Zero ? now : first, now);
            }
        });

        output.WriteLine($"{report.Moves} moves in {(last - first).TotalSeconds:0} s");
        report.MissedGoals.Should().BeEmpty();
        report.Moves.Should().Be(225);
        report.Tally.Promotions.Should().Be(hasLearners ? 225 : 0);
        (report.Requests.FailedCount + report.Searches.FailedCount + report.FanOutSearches.FailedCount).Should().Be(0);
        (last - first).Should().BeLessThanOrEqualTo(TimeSpan.FromSeconds(maxSeconds));
    }

    [Theory]
    [InlineData(25)]
    [InlineData(60)]
    [InlineData(75)]
    [Trait("Category", "Long")]
    public void ZoneLoss_WithLearners_StopsOnlyShardsThatWerePromotedBeforeTheDriverNoticed(int secondsIntoMoves)
    {
        var withVoters = FindStoppedShards(hasLearners: false, secondsIntoMoves);
        var withLearners = FindStoppedShards(hasLearners: true, secondsIntoMoves);

        output.WriteLine($"stopped shards: {withVoters.Length} with voters, {withLearners.Length} with learners");
        withVoters.Should().NotBeEmpty();
        withLearners.Should().NotContain(
            move => move.Phase != MovePhase.Removing, "only a promotion gives the zone a second vote");
        withLearners.Length.Should().BeLessThan(withVoters.Length);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void SixtyLeaders_OnOneWorker_AreEvenWithinTwoMinutes()
    {
        var growth = CreateGrowth(tenants: 60);
        var scenario = growth with { Spare = 0, LeaderTransfer = true, Steps = [.. growth.Steps.Take(2), Wait(130)] };
        TimeSpan? lastLopsided = null;
        TimeSpan? evenAt = null;

        var report = Play(scenario, (now, state) =>
        {
            var counts = state.Shards.Values.CountBy(shard => shard.LeaderId).Select(each => each.Value).ToArray();
            lastLopsided ??= counts is [60] && state.NeverLedShards.IsEmpty ? now : null;
            evenAt ??= lastLopsided is not null && counts.Max() <= 21 ? now : null;
        });

        output.WriteLine($"even after {(evenAt - lastLopsided)?.TotalSeconds:0} s");
        report.Requests.FailedCount.Should().Be(0);
        (evenAt - lastLopsided).Should().BeLessThanOrEqualTo(TimeSpan.FromMinutes(2));
    }

    // Returns the moves of the shards that have no leader once the loss of zone b is noticed. Its workers then return.
    private static ShardMove[] FindStoppedShards(bool hasLearners, int secondsIntoMoves)
    {
        var growth = CreateGrowth(tenants: 40);
        var at = StartTime + TimeSpan.FromSeconds(secondsIntoMoves);
        ScenarioStep loss = new() { At = at, Do = StepKind.Restart, Workers = "zone:b", For = TimeSpan.FromMinutes(1) };
        ShardMove[]? stopped = null;

        var report = Play(
            growth with { Learners = hasLearners, Steps = growth.Steps.Add(loss) },
            prepare: run => run.Applied += (_, state) =>
            {
                if (state.Workers.Values.Any(worker => worker is { Healthy: false, Shards.IsEmpty: false }))
                {
                    stopped ??=
                    [
                        .. state.Shards.Values
                            .Where(shard => run.Cluster.Groups.GetView(shard.Id)!.Leader == 0)
                            .Select(shard => shard.Move!),
                    ];
                }
            });

        report.InvalidInstructions.Should().BeEmpty();
        report.IsPermanentFailure.Should().BeFalse();
        return stopped!;
    }

    private static ScenarioReport Play(
        Scenario scenario,
        Action<TimeSpan, PlacementSnapshot>? observe = null,
        Action<VirtualScenario>? prepare = null) =>
        VirtualScenario.Play(scenario, observe, prepare: run =>
        {
            run.ChangeSetting("shards_per_collection", 1);
            prepare?.Invoke(run);
        });

    // A paused leader hands over to the next worker, so worker 1 ends up with all shards.
    private static Scenario CreateGrowth(int tenants) => new()
    {
        Workers = 3,
        Spare = 3,
        Zones = ["a", "b", "c"],
        Collections = tenants,
        Vectors = 50,
        CanRejoin = true,
        CopyTime = TimeSpan.FromSeconds(1),
        NetworkDelay = TimeSpan.FromMilliseconds(2),
        RequestRate = 10,
        Steps =
        [
            new() { At = TimeSpan.Zero, Do = StepKind.Pause, Workers = "2" },
            new() { At = TimeSpan.Zero, Do = StepKind.Pause, Workers = "3" },
            new() { At = StartTime, Do = StepKind.Start, Workers = "spare" },
        ],
    };

    private static ScenarioStep Wait(int seconds) =>
        new() { At = TimeSpan.FromSeconds(seconds), Do = StepKind.Rebalance };
}
