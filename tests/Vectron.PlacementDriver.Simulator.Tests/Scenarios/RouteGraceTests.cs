using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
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

        var (formerTime, formerGrace) = Drain(scenario, LastLevelWithShortGrace);
        var (shortGraceTime, _) = Drain(scenario.WithSetting("route_grace_ms", 2_000), FeatureLevels.Newest);
        var (time, grace) = Drain(scenario, FeatureLevels.Newest);

        output.WriteLine($"Former level: {formerTime}; with 2 s: {shortGraceTime}; by default: {time}");
        time.Should().BeLessThanOrEqualTo(formerTime + TimeSpan.FromMinutes(1))
            .And.BeLessThanOrEqualTo(shortGraceTime + TimeSpan.FromMinutes(1));
        formerGrace.Should().BeLessThan(CachedRoutes.TimeToLive);
        grace.Should().BeGreaterThan(CachedRoutes.TimeToLive);
    }

    // The grace is the shortest time from the last route that named a replica to its removal.
    private static (TimeSpan Time, TimeSpan Grace) Drain(Scenario scenario, int featureLevel)
    {
        TimeSpan? start = null;
        TimeSpan? end = null;
        var lastRouted = new Dictionary<ulong, TimeSpan>();
        var lastMember = new Dictionary<ulong, TimeSpan>();
        var report = VirtualScenario.Play(scenario, Observe, featureLevel);

        report.MissedGoals.Should().BeEmpty();
        lastMember.Should().HaveCount(ReplicaCount);
        return (end!.Value - start!.Value, lastMember.Min(member => member.Value - lastRouted[member.Key]));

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
