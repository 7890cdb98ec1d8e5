using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

public sealed class HungLeaderTests
{
    [Fact]
    public void Play_HungLeader_IsDetectedWithinThreeMinutesAndRecovers()
    {
        var scenario = ScenarioFile.Read(Path.Combine(ScenarioTests.Folder(), "leader-hangs.json"));
        TimeSpan? detectedAt = null, recoveredAt = null;

        var report = VirtualScenario.Play(scenario, (time, state) =>
        {
            var hangs = state.Workers.Values.Any(worker => worker.HungShards is not null);
            detectedAt ??= hangs ? time : null;
            recoveredAt = hangs ? null : recoveredAt ?? time;
        });

        var hangStartedAt = report.ReadyAt + TimeSpan.FromMinutes(2);
        report.Missed.Should().BeEmpty();
        (detectedAt - hangStartedAt).Should().BeGreaterThan(TimeSpan.Zero).And.BeLessThan(TimeSpan.FromMinutes(3));
        recoveredAt.Should().NotBeNull("the hang must be cleared by the end");
    }
}
