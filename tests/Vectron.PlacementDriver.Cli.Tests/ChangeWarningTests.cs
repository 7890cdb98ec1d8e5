using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// A change that reduces the shards' fault tolerance prints a warning, both in a dry run and in a real run.
/// </summary>
public sealed class ChangeWarningTests
{
    [Fact]
    public async Task PlacementSet_WithRulesThatTooFewWorkersSatisfy_IsRefusedUnlessForced()
    {
        await using var scene = await HeartbeatScene.StartAsync("east-1", "east-2", "east-3", "east-1");
        string[] mistypedCommand = ["placement", "set", "docs", "--use-zone", "east1"];

        var dryRun = await scene.RunAsync([.. mistypedCommand, "--dry-run"]);
        var refused = await scene.RunAsync(mistypedCommand);

        (dryRun.ExitCode, refused.ExitCode).Should().Be((5, 5));
        refused.Errors.Should().Contain("--force").And.Be(dryRun.Errors);
        (await scene.RunAsync("placement", "show", "docs")).Output.Should().NotContain("east1");
        (await scene.RunAsync("placement", "set", "nothing", "--use-zone", "east1")).ExitCode.Should().Be(4);
        await ShouldWarnAsync(scene, "east1", [.. mistypedCommand, "--force"]);
    }

    [Fact]
    public async Task SetPlacement_FromAnOlderClient_IsAcceptedWithAWarning()
    {
        await using var scene = await HeartbeatScene.StartAsync("a", "b", "c", "a");
        var rules = new PlacementRules { ReplicationFactor = 3, RequiredCapabilities = { "gpus" } };

        var answer = await scene.Client.Admin.SetPlacementAsync(new SetPlacementRequest { Collection = "docs", Rules = rules });

        answer.Value.Warnings.Should().ContainMatch("*gpus*");
        (await scene.Client.Admin.GetPlacementAsync(new GetPlacementRequest { Collection = "docs" })).Value.Should().Be(rules);
        await ShouldLogAsync(scene, "Changing the rules of collection 'docs'");
    }

    [Fact]
    public async Task Changes_ThatReduceFaultTolerance_Warn()
    {
        await using var scene = await HeartbeatScene.StartAsync("a", "b", "c", "a");

        await ShouldWarnAsync(scene, "moon", "placement", "set", "docs", "--avoid-zone", "moon");
        await ShouldWarnAsync(scene, "mars", "collections", "create", "notes", "--dimension", "4", "--avoid-zone", "mars");
        await scene.BeatAsync();
        await ShouldWarnAsync(scene, "zone", "worker", "drain", "3");
        await ShouldLogAsync(scene, "Draining worker 3");
    }

    [Fact]
    public async Task DrainWait_OfAWorkerThatIsDown_SaysWhyItWaits()
    {
        await using var scene = await HeartbeatScene.StartAsync("", "", "", "", "");
        await scene.KillAsync(1);

        var run = await Eventually.ResultAsync(
            () => scene.RunAsync("worker", "drain", "1", "--wait", "--wait-timeout", "6s"), run => run.Errors.Contains("is down", StringComparison.Ordinal));

        run.ExitCode.Should().Be(8);
        run.Errors.Should().Contain("no heartbeat").And.Contain("worker disk-lost 1").And.Contain("repair");
    }

    private static async Task ShouldWarnAsync(HeartbeatScene scene, string expectedWord, params string[] arguments)
    {
        var dryRun = WarningsOf(await scene.RunAsync([.. arguments, "--dry-run"]));
        var realRun = WarningsOf(await scene.RunAsync(arguments));

        realRun.Should().ContainMatch($"*{expectedWord}*").And.Equal(dryRun);
    }

    private static string[] WarningsOf(CliRun run)
    {
        run.ExitCode.Should().Be(0, run.ToString());
        return [.. (run.Output + run.Errors).Split('\n').Select(line => line.Split("warning: ", 2)).Where(parts => parts.Length == 2).Select(parts => parts[1])];
    }

    private static Task ShouldLogAsync(HeartbeatScene scene, string text) =>
        Eventually.TrueAsync(() => Task.FromResult(scene.Log.Contains(text, StringComparison.Ordinal)), () => scene.Log);
}
