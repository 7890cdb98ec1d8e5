using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>A change says what it replaces or ignores, and its dry run says the same.</summary>
public sealed class SurprisingChangeTests
{
    [Theory]
    [InlineData("placement set docs --avoid-zone d", "placement set docs --avoid-zone e", "forbidden zones: d -> e")]
    [InlineData("scheduling pause split --reason a", "scheduling pause split", "reason: 'a' -> none")]
    [InlineData("worker maintenance 1 2h", "worker maintenance 1 5m", "end of the maintenance: 20")]
    public async Task SecondChange_ShowsTheValueThatItReplaces(string first, string second, string text)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        (await RunAsync(fixture, first)).Output.Should().NotContain(text);

        (await RunAsync(fixture, $"{second} --dry-run")).Output.Should().Contain(text);
        (await RunAsync(fixture, second)).Output.Should().Contain(text);
    }

    [Theory]
    [InlineData("worker maintenance 1 15m --route-ttl 1s", "--route-ttl")]
    [InlineData("rebalance --wait-timeout 1s", "--wait-timeout")]
    [InlineData("placement set docs --avoid-zone d --wait-timeout 1s", "--wait-timeout")]
    public async Task OptionOfAWait_WithoutWait_GivesAWarning(string line, string option)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var run = await RunAsync(fixture, line);

        run.ExitCode.Should().Be(0);
        run.Errors.Should().Contain($"warning: {option} has no effect without --wait");
        (await RunAsync(fixture, $"{line} --wait --dry-run")).Errors.Should().NotContain("no effect");
    }

    [Fact]
    public async Task DryRunOfARefusedMaintenance_ExitsLikeTheRealRun()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await RunAsync(fixture, "worker maintenance 2 15m");

        var real = await RunAsync(fixture, "worker maintenance 3 15m --wait");
        var dry = await RunAsync(fixture, "worker maintenance 3 15m --wait --dry-run");

        (real.ExitCode, dry.ExitCode).Should().Be((7, 7));
        dry.Output.Should().StartWith(real.Output);
        (await RunAsync(fixture, "worker maintenance 3 15m --dry-run")).ExitCode.Should().Be(0);
    }

    [Fact]
    public async Task Drain_SaysThatThereIsNoWayBack_AndCountsShardsWithoutASpareOnce()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await RunAsync(fixture, "scheduling pause rebalance");
        await fixture.Workers.AddAsync(1);
        await fixture.Workers.CreateCollectionAsync("notes");

        var dry = await RunAsync(fixture, "worker drain 1 --dry-run");
        var real = await RunAsync(fixture, "worker drain 1");

        Regex.Count(dry.Output, "no spare worker").Should().Be(1, dry.Output);
        new[] { dry.Output, real.Hints }.Should().AllSatisfy(
            output => output.Should().ContainAll("never gets back a shard", "worker maintenance"));
    }

    [Theory]
    [InlineData("collections create a --dimension 4 --use-zone x y --require gpu", 5, "--require gpu, --use-zone x y")]
    [InlineData("collections create a --dimension 4 --use-zone x --dry-run", 5, "The rules are --use-zone x")]
    [InlineData("settings set down_after=2m", 2, "did you mean down_after_ms?")]
    [InlineData("settings set down_after=120000", 2, "did you mean down_after_ms?")]
    public async Task Refusal_NamesItsCause(string line, int exitCode, string text)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var run = await RunAsync(fixture, line);

        run.ExitCode.Should().Be(exitCode);
        run.Errors.Should().Contain(text);
    }

    [Fact]
    public async Task ShardsOfAWorker_AreRefusedOnlyForAnIdThatNeverExisted()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await RunAsync(fixture, "scheduling pause rebalance");
        await fixture.Workers.AddAsync(1);
        await fixture.Workers[3].StopAsync();
        (await RunAsync(fixture, "worker remove 4 --yes")).ExitCode.Should().Be(0);

        (await RunAsync(fixture, "shards --worker 4")).ExitCode.Should().Be(0);
        (await RunAsync(fixture, "shards --worker 5")).ExitCode.Should().Be(4);
    }

    private static Task<CliRun> RunAsync(LiveWorkersFixture fixture, string line) => fixture.RunAsync(line.Split(' '));
}
