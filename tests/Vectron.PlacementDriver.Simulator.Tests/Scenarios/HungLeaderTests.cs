using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

public sealed class HungLeaderTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void Play_HungLeader_IsDetectedWithinThreeMinutesAndRecovers()
    {
        var scenario = ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), "leader-hangs.json"));
        TimeSpan? detectedAt = null, recoveredAt = null;

        var report = VirtualScenario.Play(scenario, (time, state) =>
        {
            var hasHungShards = state.Workers.Values.Any(worker => worker.HungShards is not null);
            detectedAt ??= hasHungShards ? time : null;
            recoveredAt = hasHungShards ? null : recoveredAt ?? time;
        });

        var hangStartedAt = report.ReadyAt + TimeSpan.FromMinutes(2);
        report.MissedGoals.Should().BeEmpty();
        (detectedAt - hangStartedAt).Should().BeGreaterThan(TimeSpan.Zero).And.BeLessThan(TimeSpan.FromMinutes(3));
        recoveredAt.Should().NotBeNull("no shard may still be hung when the scenario ends");
    }
}
