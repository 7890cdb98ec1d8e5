using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Three workers hold a collection of two shards. The node has no backup folder.</summary>
public sealed class SplitCommandTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_ScrubsByItself_AndEndsOnceTheNewShardsServeEveryVector()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("settings", "set", "unhealthy_after_ms=3s", "--yes");

        var run = await SplitAsync(fixture, "--shards", "8", "--wait", "--wait-timeout", "3m", "--yes");

        run.ExitCode.Should().Be(0, run.Errors);
        run.Output.Should().Contain("docs has 8 shards");
        var state = fixture.Replication.Current;
        var shardIds = state.Collections["docs"].Routes.ShardIds;
        shardIds.Should().HaveCount(8);
        shardIds.Sum(id => state.Workers[state.Shards[id].LeaderId].CountVectors(id)).Should().Be(300);
    }

    [Theory]
    [InlineData("collections create products --dimension 4 --shards 64")]
    [InlineData("settings set shards_per_collection=16")]
    public async Task OtherWaysToSeveralShards_NeedTheSameDeclaration(string line)
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("settings", "set", "shards_per_collection=1", "gateways_fan_out=0");

        var refused = await fixture.RunAsync(line.Split(' '));
        await fixture.RunAsync("settings", "set", "gateways_fan_out=1");
        var accepted = await fixture.RunAsync(line.Split(' '));

        refused.ExitCode.Should().Be((int)ExitCode.Refused);
        refused.Errors.Should().ContainAll("SEARCH_FANOUT_ENABLED=true", "gateways_fan_out=1");
        accepted.ExitCode.Should().Be(0, accepted.Errors);
    }

    [Fact]
    public async Task WithoutABackupFolder_ItAsks_AndADryRunSaysSo()
    {
        await using var fixture = await StartAsync();

        var dryRun = await SplitAsync(fixture, "--shards", "4", "--dry-run");
        var run = await SplitAsync(fixture, "--shards", "4");

        dryRun.ExitCode.Should().Be(0, dryRun.Errors);
        (dryRun.Output + dryRun.Errors).Should().ContainAll("no backup folder", "from 2 shards into 4");
        run.ExitCode.Should().NotBe(0);
        run.Errors.Should().ContainAll("no backup folder", "--yes");
        fixture.Replication.Current.Collections["docs"].Split.Should().BeNull();
    }

    [Theory]
    [InlineData("collections-split", "--yes")]
    [InlineData("collections-split-json", "--yes -o json")]
    [InlineData("collections-split-dry-run", "--dry-run")]
    public async Task Output_MatchesItsGoldenFile(string name, string options)
    {
        await using var fixture = await StartAsync();

        await fixture.ShouldMatchGoldenAsync(
            name, ["collections", "split", "docs", "--shards", "4", .. options.Split(' ')]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_TimesOutDuringAPause_AndExitsWith5AfterACancellation()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("scheduling", "pause", "split");
        (await SplitAsync(fixture, "--shards", "4", "--wait", "--wait-timeout", "1s", "--yes")).ExitCode.Should().Be(8);
        await SplitAsync(fixture, "--cancel");

        var wait = SplitAsync(fixture, "--shards", "4", "--wait", "--yes");
        await Eventually.TrueAsync(() => fixture.Replication.Current.Collections["docs"].Split is not null);
        fixture.Replication.Apply(new CancelSplit("docs"));

        (await wait).ExitCode.Should().Be(5);
    }

    [Fact]
    public async Task Cancel_EndsTheRequest_AndARepeatChangesNothing()
    {
        await using var fixture = await StartAsync();
        (await SplitAsync(fixture, "--shards", "4", "--yes")).ExitCode.Should().Be(0);
        fixture.Replication.Current.Collections["docs"].Split.Should().NotBeNull();

        (await SplitAsync(fixture, "--cancel")).ExitCode.Should().Be(0);

        fixture.Replication.Current.Collections["docs"].Split.Should().BeNull();
        (await SplitAsync(fixture, "--cancel")).Output.Should().Contain("nothing changed");
    }

    [Theory]
    [InlineData("--shards 3", ExitCode.Refused, "3 is no multiple")]
    [InlineData("--shards 8192", ExitCode.WrongUsage, "from 1 to 4096")]
    [InlineData("--shards 4 --cancel", ExitCode.WrongUsage, "either --shards N or --cancel")]
    internal async Task Refusal_NamesTheCause_BeforeAnyQuestion(string options, ExitCode code, string cause)
    {
        await using var fixture = await StartAsync();

        var run = await SplitAsync(fixture, options.Split(' '));

        run.ExitCode.Should().Be((int)code);
        run.Errors.Should().Contain(cause);
    }

    private static Task<CliRun> SplitAsync(LiveWorkersFixture fixture, params string[] options) =>
        fixture.RunAsync(["collections", "split", "docs", .. options]);

    private static async Task<LiveWorkersFixture> StartAsync()
    {
        var fixture = await LiveWorkersFixture.StartInProcessAsync(
            kind: WorkerKind.FullSnapshots, supportsSplits: true);
        fixture.Docs.Write(300);
        await fixture.Workers.SendHeartbeatsAsync();
        return fixture;
    }
}
