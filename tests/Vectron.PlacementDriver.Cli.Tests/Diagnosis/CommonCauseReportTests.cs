using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class CommonCauseReportTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Doctor_WhenAllWorkersAreSilent_BeginsWithThatAndListsThemOnlyOnRequest()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await Task.WhenAll(fixture.Workers.All.Select(worker => worker.StopSilentlyAsync()));
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("unhealthy_after_ms", 1_000)]));
        await Eventually.ResultAsync(
            () => Task.FromResult(fixture.Replication.Current.Workers.Values),
            workers => workers.All(worker => !worker.Healthy));

        var text = await fixture.RunAsync("doctor");
        var json = await fixture.RunAsync("doctor", "-o", "json");
        var verbose = await fixture.RunAsync("doctor", "--verbose");
        var status = await fixture.RunAsync("status");

        status.Output.Should().Contain("all 3 workers have stopped").And.NotContain("is silent");
        verbose.Output.Should().Contain("is silent: it has sent", Exactly.Thrice()).And.Contain("disk-lost");
        text.ExitCode.Should().Be(7);
        text.Output.Should().StartWith("error   all 3 workers have stopped").And.NotContain("disk-lost");
        JsonElement.Parse(json.Output).GetProperty("findings").EnumerateArray()
            .Count(finding => finding.GetProperty("check").GetString() == "worker-down").Should().Be(3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Doctor_WithTwoDeadWorkers_KeepsEveryWarningAndTheCommandIn150Words()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("", "", "");
        await fixture.KillWorkerAsync(1);
        await fixture.KillWorkerAsync(2);
        await fixture.RunAsync("scheduling", "resume", "all");

        var text = (await fixture.RunAsync("doctor")).Output;

        text.Should().ContainAll("disk-lost", "do not restart", "do not stop or wipe").And.NotContain("should work");
        text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Should().HaveCountLessThanOrEqualTo(150, text);
    }
}
