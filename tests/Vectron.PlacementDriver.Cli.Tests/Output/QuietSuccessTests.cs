using System.Text.Json;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

/// <summary>A job that succeeds writes nothing to standard error, so cron sends no mail.</summary>
[Trait("Category", "Long")]
public sealed class QuietSuccessTests
{
    [Theory]
    [InlineData("scrub --all --rate 100000")]
    [InlineData("worker maintenance 1 10m --wait --route-ttl 10ms")]
    [InlineData("collections delete docs --yes --wait")]
    public async Task Job_OnASoundCluster_IsQuiet(string line)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Write(20);

        var run = await CliProcess.RunAsync([.. line.Split(' '), "--address", fixture.Address, "--timeout", "1m"]);

        (run.ExitCode, run.Errors).Should().Be((0, ""), run.ToString());
    }

    [Fact]
    public async Task Backup_ToStandardOutput_StillGivesItsReportAsJson()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var run = await CliProcess.RunAsync("backup", "-", "-o", "json", "-a", fixture.Address, "--timeout", "1m");

        JsonElement.Parse(run.Errors).ValueKind.Should().Be(JsonValueKind.Object);
    }
}
