using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Drains a worker with 60 replicas under a gateway with the default caches.</summary>
public sealed class RouteGraceTests(ITestOutputHelper output)
{
    private const int LastLevelWithShortGrace = 11;
    private const int ReplicaCount = 60;

    [Theory]
    [InlineData(4, 5)]
    [InlineData(8, 10)]
    [Trait("Category", "Long")]
    public void Drain_WithTheDefaultGrace_OutlastsTheCachesAndTakesAtMostAMinuteLonger(int workers, int collections)
    {
        var scenario = new Scenario
        {
            Workers = workers,
            Collections = collections,
            Steps = [new() { At = TimeSpan.FromMinutes(1), Do = StepKind.Drain, Workers = "4" }],
        };

        // Before the upgrade, 2 s would count as unset.
        var shorten = new ScenarioStep
        {
            At = TimeSpan.FromSeconds(30),
            Do = StepKind.Set,
            Setting = "route_grace_ms",
            Value = 2_000,
        };
        var withShortGrace = scenario with { Steps = scenario.Steps.Insert(0, shorten) };

        var (formerTime, formerGrace) = Drain(scenario, LastLevelWithShortGrace);
        var (shortGraceTime, shortGrace) = Drain(withShortGrace, FeatureLevels.Newest);
        var (time, grace) = Drain(scenario, FeatureLevels.Newest);

        output.WriteLine($"Former level: {formerTime}; with 2 s: {shortGraceTime}; by default: {time}");
        time.Should().BeLessThanOrEqualTo(formerTime + TimeSpan.FromMinutes(1))
            .And.BeLessThanOrEqualTo(shortGraceTime + TimeSpan.FromMinutes(1));
        new[] { formerGrace, shortGrace }.Should().OnlyContain(each => each < CachedRoutes.TimeToLive);
        grace.Should().BeGreaterThan(CachedRoutes.TimeToLive);
    }

    // The grace is the shortest time from the last route that named a replica to its removal.
    private static (TimeSpan Time, TimeSpan Grace) Drain(Scenario scenario, int featureLevel)
    {
        TimeSpan? start = null;
        TimeSpan? end = null;
        var lastRouted = new Dictionary<ulong, TimeSpan>();
        var lastMember = new Dictionary<ulong, TimeSpan>();

        // Every run begins at the former level, so that all have the same shard ids, replicas and leaders.
        var report = VirtualScenario.Play(scenario, Observe, LastLevelWithShortGrace, prepare: UpgradeOnceReady);

        report.MissedGoals.Should().BeEmpty();
        lastMember.Should().HaveCount(ReplicaCount);
        return (end!.Value - start!.Value, lastMember.Min(member => member.Value - lastRouted[member.Key]));

        void UpgradeOnceReady(VirtualScenario run) => run.HeartbeatArrived += _ =>
        {
            var state = run.Driver.Current;
            var isReady = state.Collections.Count == scenario.Collections && state.NeverLedShards.IsEmpty;
            if (isReady && state.FeatureLevel < featureLevel)
            {
                run.Driver.Apply(new RaiseFeatureLevel(featureLevel));
            }
        };

        void Observe(TimeSpan now, PlacementSnapshot state)
        {
            if (state.Workers.Values.FirstOrDefault(worker => worker.IsDraining) is not { } drained)
            {
                return;
            }

            start ??= now;
            var moving = drained.MovingShards.Select(id => state.Shards[id]);
            foreach (var shard in moving.Where(shard => shard.Replicas.Contains(drained.Id)))
            {
                lastMember[shard.Id] = now;
                if (ShardRouter.GetRoute(state, shard).Targets.Any(target => target.Id == drained.Id))
                {
                    lastRouted[shard.Id] = now;
                }
            }

            if (drained.Shards.IsEmpty)
            {
                end ??= now;
            }
        }
    }
}
