namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>Without a terminal, a change that would ask is made only with <c>--yes</c>.</summary>
public sealed class UnconfirmedChangeTests
{
    [Theory]
    [InlineData("placement set docs --replication-factor 1 --rate 100000")]
    [InlineData("worker drain 1")]
    [InlineData("moves start 1 --from 1 --to 4")]
    [InlineData("settings set trust_replicas=1")]
    [Trait("Category", "Long")]
    public async Task RiskyChange_NeedsYes_AndThenStillWarns(string line)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("scheduling", "pause", "repair", "drain", "rebalance");
        if (!line.Contains("trust_replicas", StringComparison.Ordinal))
        {
            await fixture.RunAsync("settings", "set", "trust_replicas=1", "--yes");
        }

        await fixture.Workers.AddAsync(1);
        fixture.Docs.Write(20);
        await fixture.ReportWritesAsync();
        var history = await fixture.RunAsync("history", "-o", "json");

        var unconfirmed = await fixture.RunAsync(line.Split(' '));

        unconfirmed.ExitCode.Should().Be(9, unconfirmed.ToString());
        unconfirmed.Errors.Should().Contain("To confirm, add --yes");
        (await fixture.RunAsync("history", "-o", "json")).Output.Should().Be(history.Output);
        (await fixture.RunAsync([.. line.Split(' '), "--dry-run"])).ExitCode.Should().Be(0);
        var confirmed = await fixture.RunAsync([.. line.Split(' '), "--yes"]);
        confirmed.ExitCode.Should().Be(0, confirmed.ToString());
        confirmed.Errors.Should().Contain("warning: ");
    }

    [Fact]
    public async Task RiskySetting_ThatIsAlreadySet_NeedsNoConfirmation()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("settings", "set", "trust_replicas=1", "--yes");

        var repeated = await fixture.RunAsync("settings", "set", "trust_replicas=1");

        repeated.ExitCode.Should().Be(0, repeated.ToString());
    }
}
