using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>On six workers, one tenant goes from one shard to sixteen, under writes, deletes and scrubs.</summary>
[Trait("Category", "Long")]
public sealed class GrowingTenantTests
{
    private const int SplitSecond = 30;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Split_WithoutFaults_FailsNoRequest(int seed)
    {
        var (report, shardCount) = Play(seed);

        report.MissedGoals.Should().BeEmpty();
        shardCount.Should().Be(16);
        report.Requests.FailedCount.Should().Be(0);
        report.FanOutSearches.FailedCount.Should().Be(0);
    }

    // The fault comes at another second of the split in each run. A split that is called off is asked for again.
    [Theory]
    [InlineData("Restart")]
    [InlineData("Kill")]
    [InlineData("Cut")]
    [InlineData("Driver")]
    public void Split_WithAFault_LosesNothing(string kind)
    {
        for (var seed = 0; seed < 6; seed++)
        {
            var second = SplitSecond + 2 + (3 * seed);
            var fault = At(second, Enum.Parse<StepKind>(kind)) with { For = TimeSpan.FromSeconds(40) };
            fault = fault.Do == StepKind.Driver
                ? fault with { Fault = DriverFault.LeaderKilled, For = TimeSpan.FromSeconds(3) }
                : fault with { Workers = $"{1 + seed}" };

            var (report, shardCount) = Play(seed, fault, Split(second: 360));

            report.MissedGoals.Should().BeEmpty("of seed {0}", seed);
            shardCount.Should().Be(16, "of seed {0}", seed);
        }
    }

    private static ScenarioStep At(int second, StepKind kind) => new() { At = TimeSpan.FromSeconds(second), Do = kind };

    private static ScenarioStep Split(int second) =>
        At(second, StepKind.Split) with { Collection = "docs-1", Value = 16 };

    private static (ScenarioReport Report, int ShardCount) Play(int seed, params ScenarioStep[] laterSteps)
    {
        var lastSecond = (int)laterSteps.Select(step => step.At.TotalSeconds).DefaultIfEmpty(SplitSecond).Max();
        var scenario = new Scenario
        {
            Seed = seed,
            Workers = 6,
            Collections = 2,
            Vectors = 20,
            FirstVectors = 800,
            CanSplit = true,
            CanRejoin = true,
            Prompt = true,
            CopyTime = TimeSpan.FromSeconds(2),
            NetworkDelay = TimeSpan.FromMilliseconds(2),
            RequestRate = laterSteps.Length == 0 ? 20 : 2,
            Steps =
            [
                At(0, StepKind.Set) with { Setting = "gateways_fan_out", Value = 1 },
                At(0, StepKind.Set) with { Setting = "down_after_ms", Value = 60_000 },
                At(0, StepKind.DeleteVectors) with { Value = 20 },
                At(20, StepKind.Scrub) with { Every = TimeSpan.FromMinutes(1), Times = 2 + (lastSecond / 60) },
                Split(SplitSecond),
                .. laterSteps,
            ],
        };
        var shardCount = 0;
        var report = VirtualScenario.Play(
            scenario,
            (_, state) => shardCount = state.Collections.Values.Max(each => (int?)each.Routes.ShardIds.Length) ?? 0,
            prepare: run => run.ChangeSetting("shards_per_collection", 1));
        return (report, shardCount);
    }
}
