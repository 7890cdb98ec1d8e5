using System.Text.Json;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Tests <c>repair</c> against workers that hold vectors.</summary>
public sealed class RepairCommandTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_WithoutASpareWorkerOrAScrubber_EndsWithThreeCompleteCopies()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("settings", "set", "route_grace_ms=0");
        var ids = await WriteAsync(fixture);
        Array.ForEach(ids[..10], fixture.Workers[2].LoseVector);

        var run = await RepairAsync(fixture, "docs", "--yes", "--wait", "--wait-timeout", "5m");

        run.ExitCode.Should().Be(0, "{0}", run);
        run.Output.Should().ContainAll("on worker 3 lacks", "is removed first", "a scrub afterwards was clean");
        fixture.Workers[2].GetVectorIds("docs").Should().BeEquivalentTo(ids);
        (await RepairAsync(fixture, "--all")).Output.Should().StartWith("nothing to repair");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_ForAPausedRepair_TimesOut_AndTheRequestCanBeCancelled()
    {
        await using var fixture = await StartAsync();
        var id = (await WriteAsync(fixture))[0];
        fixture.Workers[2].LoseVector(id);
        await fixture.RunAsync("scheduling", "pause", "copy-repair");

        var run = await RepairAsync(fixture, "docs", "--yes", "--wait", "--wait-timeout", "1s");
        var cancelled = await fixture.RunAsync("moves", "cancel", $"{fixture.Docs.GetShardId(id)}");

        (run.ExitCode, cancelled.ExitCode).Should().Be((8, 0), "{0} {1}", run, cancelled);
        (await fixture.RunAsync("history")).Output.Should().Contain("called off the repair");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Repair_MatchesItsGoldenFiles()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("scheduling", "pause", "copy-repair");
        fixture.Workers[2].LoseVector((await WriteAsync(fixture))[0]);

        await fixture.ShouldMatchGoldenAsync("repair-dry-run", "repair", "docs", "--dry-run");
        await fixture.ShouldMatchGoldenAsync("repair-json", "repair", "docs", "--dry-run", "-o", "json");
        await fixture.ShouldMatchGoldenAsync("repair", "repair", "docs", "--yes");
    }

    [Fact]
    public async Task OutvotedCopy_IsShownWithItsLoss_AndStaysWithoutAConfirmation()
    {
        await using var fixture = await StartAsync();
        var id = (await WriteAsync(fixture))[0];
        fixture.Workers[1].LoseVector(id);
        fixture.Workers[2].LoseVector(id);

        var run = await RepairAsync(fixture, "docs", "--accept-loss");

        run.ExitCode.Should().Be((int)ExitCode.NotConfirmed, "{0}", run);
        run.Errors.Should().ContainAll("the copy on worker 1", "LOSES", id, "add --yes");
        fixture.Replication.Current.Shards.Values.Should().OnlyContain(shard => shard.Repair == null);
    }

    [Fact]
    public async Task Yes_AcceptsNoLoss_ButRepairsTheOtherShards()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("scheduling", "pause", "copy-repair");
        var ids = (await WriteAsync(fixture)).DistinctBy(fixture.Docs.GetShardId).ToArray();
        fixture.Workers[1].LoseVector(ids[0]);
        Array.ForEach(ids[..2], fixture.Workers[2].LoseVector);

        var run = await RepairAsync(fixture, "docs", "--yes");

        run.ExitCode.Should().Be(7, "{0}", run);
        run.Output.Should().ContainAll("needs --accept-loss", ids[0]);
        fixture.Replication.Current.Shards.Values.Where(shard => shard.Repair is not null).Select(shard => shard.Id)
            .Should().Equal(fixture.Docs.GetShardId(ids[1]));
    }

    [Fact]
    public async Task AcceptLoss_OfANamedCopy_CountsAlsoOnAStoppedWorkerWithoutFullSnapshots()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = (await WriteAsync(fixture))[0];
        fixture.Workers[1].LoseVector(id);
        fixture.Workers[2].LoseVector(id);
        await fixture.ScrubAsync();
        await fixture.Workers[0].StopAsync();

        var run = await RepairAsync(fixture, "docs", "--worker", "1", "--accept-loss", "--yes");

        run.Output.Should().Contain("the copy on worker 1 is given up").And.Contain("the loss is accepted in 1");
        fixture.Replication.Current.Shards[fixture.Docs.GetShardId(id)].Repair
            .Should().BeEquivalentTo(new { WorkerId = 1, AcceptsLoss = true, OnlyAcceptsLoss = true });
    }

    [Fact]
    public async Task DryRun_NamesTheCopy_AndRecordsNothing()
    {
        await using var fixture = await StartAsync();
        fixture.Workers[2].LoseVector((await WriteAsync(fixture))[0]);

        var run = await RepairAsync(fixture, "--all", "--dry-run", "-o", "json");

        using var json = JsonDocument.Parse(run.Output);
        var repair = json.RootElement.GetProperty("repairs").EnumerateArray().Single();
        (run.ExitCode, repair.GetProperty("workerId").GetInt32(), repair.GetProperty("mayLoseWrites").GetBoolean())
            .Should().Be((0, 3, false));
        fixture.Replication.Current.DamagedShards.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DryRun_OfARequestedRepair_ShowsALossThatTheDriverDoesNotKnow()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("scheduling", "pause", "copy-repair");
        var ids = Array.FindAll(await WriteAsync(fixture), id => fixture.Docs.GetShardId(id) == 1);
        fixture.Workers[2].LoseVector(ids[0]);
        await RepairAsync(fixture, "docs", "--yes");
        fixture.Workers[0].LoseVector(ids[1]);
        fixture.Workers[1].LoseVector(ids[1]);

        var run = await RepairAsync(fixture, "docs", "--dry-run");

        run.Output.Should().ContainAll("LOSES", ids[1], "moves cancel 1");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_WhileAnotherWorkerIsAway_DoesNotDisputeACopyThatOnlyLacks()
    {
        await using var fixture = await StartAsync();
        fixture.Workers[2].LoseVector((await WriteAsync(fixture))[0]);
        await fixture.ScrubAsync();
        await fixture.Workers[1].StopAsync();

        (await fixture.ScrubAsync()).Findings.Should().Contain("3:differs");

        (await fixture.GetCopiesAsync()).Should().NotContain(copy => copy.Disputed);
    }

    [Fact]
    public async Task UnchangedWorkers_GetTheAdviceToLoadANewCollection()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Workers[2].LoseVector((await WriteAsync(fixture))[0]);

        var run = await RepairAsync(fixture, "docs", "--yes");

        run.ExitCode.Should().Be(7);
        run.Output.Should().ContainAll("does not announce full_snapshots", "into a new collection");
    }

    [Fact]
    public async Task StoppedWorker_IsNeverReportedAsSound()
    {
        await using var fixture = await StartAsync();
        await WriteAsync(fixture);
        await fixture.Workers[2].StopAsync();

        var run = await RepairAsync(fixture, "docs", "--yes");

        run.ExitCode.Should().Be(7);
        run.Output.Should().Contain("the copy on worker 3 was not checked");
    }

    [Fact]
    public async Task Scrub_NamesTheCommand_AndAMoveOfTheMarkedCopyIsNotCalledRisky()
    {
        await using var fixture = await StartAsync();
        var id = (await WriteAsync(fixture))[0];
        var shard = fixture.Replication.Current.Shards[fixture.Docs.GetShardId(id)];
        var followerId = shard.Replicas.First(each => each != shard.LeaderId);
        fixture.Workers[(int)followerId - 1].LoseVector(id);

        (await fixture.RunAsync("scrub", "docs", "--rate", "100000")).Output
            .Should().Contain("Run 'vectron-pd repair docs'");

        await fixture.RunAsync("scheduling", "pause", "copy-repair");
        await fixture.Workers.AddAsync(1, WorkerKind.FullSnapshots);
        var move = await fixture.RunAsync("moves", "start", $"{shard.Id}", "--from", $"{followerId}", "--to", "4");
        move.ExitCode.Should().Be(0, "{0}", move);
    }

    [Theory]
    [InlineData("", ExitCode.WrongUsage, "name a collection")]
    [InlineData("docs --all", ExitCode.WrongUsage, "not both")]
    [InlineData("docs --worker -1", ExitCode.WrongUsage, "must be a worker's id")]
    [InlineData("nothing", ExitCode.NotFound, "'nothing'")]
    [InlineData("--shard 99", ExitCode.NotFound, "shard 99 not found")]
    [InlineData("other --shard 1", ExitCode.NotFound, "not found in collection 'other'")]
    [InlineData("docs --worker 9", ExitCode.NotFound, "worker 9 holds no replica")]
    internal async Task WrongScope_IsRefused(string arguments, ExitCode code, string message)
    {
        await using var fixture = await StartAsync();

        var run = await RepairAsync(fixture, arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        run.ExitCode.Should().Be((int)code, "{0}", run);
        run.Errors.Should().Contain(message);
    }

    private static Task<LiveWorkersFixture> StartAsync() =>
        LiveWorkersFixture.StartInProcessAsync(kind: WorkerKind.FullSnapshots, supportsRejoin: true);

    private static async Task<string[]> WriteAsync(LiveWorkersFixture fixture)
    {
        var ids = fixture.Docs.Write(40);
        await fixture.ReportWritesAsync();
        return ids;
    }

    private static Task<CliRun> RepairAsync(LiveWorkersFixture fixture, params string[] arguments) =>
        fixture.RunAsync(["repair", "--rate", "100000", .. arguments]);
}
