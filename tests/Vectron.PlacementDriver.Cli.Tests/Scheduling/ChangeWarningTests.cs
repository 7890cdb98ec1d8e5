using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>
/// A change that reduces the shards' fault tolerance prints a warning, both in a dry run and in a real run.
/// </summary>
public sealed class ChangeWarningTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task PlacementSet_WithRulesThatTooFewWorkersSatisfy_IsRefusedUnlessForced()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("east-1", "east-2", "east-3", "east-1");
        string[] mistypedCommand = ["placement", "set", "docs", "--use-zone", "east1"];

        var dryRun = await fixture.RunAsync([.. mistypedCommand, "--dry-run"]);
        var refusedRun = await fixture.RunAsync(mistypedCommand);

        (dryRun.ExitCode, refusedRun.ExitCode).Should().Be((5, 5));
        refusedRun.Errors.Should().Contain("--force").And.Be(dryRun.Errors);
        (await fixture.RunAsync("placement", "show", "docs")).Output.Should().NotContain("east1");
        (await fixture.RunAsync("placement", "set", "nothing", "--use-zone", "east1")).ExitCode.Should().Be(4);
        await ShouldWarnAsync(fixture, "east1", [.. mistypedCommand, "--force"]);
    }

    [Fact]
    public async Task SetPlacement_FromAnOlderClient_IsAcceptedWithAWarning()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("a", "b", "c", "a");
        var rules = new PlacementRules { ReplicationFactor = 3, RequiredCapabilities = { "gpus" } };

        // Like an older client, this request does not set RequireEnoughWorkers.
        var response = await fixture.Client.Admin.SetPlacementAsync(new SetPlacementRequest { Collection = "docs", Rules = rules });

        response.Value.Warnings.Should().ContainMatch("*gpus*");
        (await fixture.Client.Admin.GetPlacementAsync(new GetPlacementRequest { Collection = "docs" })).Value.Should().Be(rules);
        await ShouldLogAsync(fixture, "Changing the rules of collection 'docs'");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Changes_ThatReduceFaultTolerance_PrintAWarning()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("a", "b", "c", "a");

        await ShouldWarnAsync(fixture, "moon", "placement", "set", "docs", "--avoid-zone", "moon");
        await ShouldWarnAsync(fixture, "mars", "collections", "create", "notes", "--dimension", "4", "--avoid-zone", "mars");
        await fixture.SendHeartbeatsAsync();
        await ShouldWarnAsync(fixture, "zone", "worker", "drain", "3");
        await ShouldLogAsync(fixture, "Draining worker 3");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DrainWithWait_WorkerIsDown_ExplainsWhyTheDrainIsBlocked()
    {
        await using var fixture = await HeartbeatFixture.StartAsync("", "", "", "", "");
        await fixture.KillWorkerAsync(1);

        var run = await Eventually.ResultAsync(
            () => fixture.RunAsync("worker", "drain", "1", "--wait", "--wait-timeout", "6s"), run => run.Errors.Contains("is down", StringComparison.Ordinal));

        run.ExitCode.Should().Be(8);
        run.Errors.Should().Contain("no heartbeat").And.Contain("worker disk-lost 1").And.Contain("repair");
    }

    private static async Task ShouldWarnAsync(HeartbeatFixture fixture, string expectedWord, params string[] arguments)
    {
        var dryRunWarnings = GetWarnings(await fixture.RunAsync([.. arguments, "--dry-run"]));
        var realRunWarnings = GetWarnings(await fixture.RunAsync(arguments));

        realRunWarnings.Should().ContainMatch($"*{expectedWord}*").And.Equal(dryRunWarnings);
    }

    private static string[] GetWarnings(CliRun run)
    {
        run.ExitCode.Should().Be(0, run.ToString());
        return [.. (run.Output + run.Errors).Split('\n').Select(line => line.Split("warning: ", 2)).Where(parts => parts.Length == 2).Select(parts => parts[1])];
    }

    private static Task ShouldLogAsync(HeartbeatFixture fixture, string text) =>
        Eventually.TrueAsync(() => Task.FromResult(fixture.Log.Contains(text, StringComparison.Ordinal)), () => fixture.Log);
}
