using Grpc.Core;
using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests scrubs of workers that crash or fail. The tests run a follower's rounds one by one.</summary>
public sealed partial class ScrubPauseTests : IAsyncLifetime
{
    private readonly ScrubClock time = new();
    private LiveWorkersFixture fixture = null!;
    private ScrubFollower follower = null!;

    private IEnumerable<LiveWorker> Crashed => fixture.Workers.All.Where(worker => !worker.IsRunning);

    private IEnumerable<ulong> VisitedShardIds =>
        fixture.Replication.Current.Shards.Values.Where(shard => shard.Scrub is not null).Select(shard => shard.Id);

    public async Task InitializeAsync()
    {
        fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Delete(fixture.Docs.Write(20)[..10]);
        await fixture.ReportWritesAsync();
        follower = new ScrubFollower(
            fixture.Client, LiveWorkersFixture.QuickScrub, new ScrubLog(asJson: false, time), time);
    }

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    [Theory]
    [InlineData("scrub docs")]
    [InlineData("scrub --all --dry-run -o json")]
    [InlineData("worker confirm 1 --yes")]
    [InlineData("placement set docs --replication-factor 1 --yes")]
    [Trait("Category", "Long")]
    public async Task SingleRun_AfterABreak_StopsAndSaysWhy(string command)
    {
        fixture.Workers[1].CrashAfterDeletes();

        var run = await fixture.RunAsync(command.Split(' '));

        run.ExitCode.Should().Be(7, run.ToString());
        run.Output.Should().ContainAll("the connection to worker 2", "broke during a search");
        run.ToString().Should().NotContainAny("'vectron-pd scrub docs'", "--accept-loss");
        VisitedShardIds.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FatalSearches_EndOneWorkerTwice_AndThenOnlyOtherCollectionsAreScrubbedForADay()
    {
        fixture.Workers.All.ToList().ForEach(worker => worker.CrashAfterDeletes());

        (await RunRoundAsync()).Should()
            .ContainAll("paused until worker", "docs/appendices/vectron-workers.md", "scrubbed: 0");
        var victim = Crashed.Single();
        await RestartAsync(victim);
        await fixture.Workers.CreateCollectionAsync("other");

        (await RunRoundAsync()).Should().Contain("paused for a day in collection 'docs'");
        await RunRoundAsync();
        Crashed.Should().Equal(victim);
        VisitedShardIds.Should().BeEmpty("the other collection is on the same workers");

        await RestartAsync(victim);
        time.Skip(TimeSpan.FromHours(23));
        (await RunRoundAsync()).Should().ContainAll("shards scrubbed", "paused for a day");
        await RunRoundAsync("docs");
        Crashed.Should().BeEmpty();
        VisitedShardIds.Should().Equal(3, 4);

        time.Skip(TimeSpan.FromHours(1));
        await RunRoundAsync();
        Crashed.Should().ContainSingle();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FatalSearches_InTwoCollections_PauseAllForADay()
    {
        await fixture.Workers.CreateCollectionAsync("second");
        await fixture.Workers.CreateCollectionAsync("third");
        var worker = fixture.Workers[0];
        worker.CrashDuringSearch(_ => true);
        for (var crash = 0; crash < 4; crash++)
        {
            await RunRoundAsync();
            Crashed.Should().Equal(worker);
            await RestartAsync(worker);
        }

        time.Skip(TimeSpan.FromHours(23));
        (await RunRoundAsync()).Should().ContainAll("paused in all collections", "and then restart the scrubber");
        Crashed.Should().BeEmpty();

        time.Skip(TimeSpan.FromHours(1));
        await RunRoundAsync();
        Crashed.Should().Equal(worker);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task OrdinaryKillDuringASearch_CostsOnlyThePause()
    {
        var searches = KillDuringNextSearch(fixture.Workers[0]);
        (await RunRoundAsync()).Should().Contain("paused until worker 1 answers again");
        await RunRoundAsync();
        VisitedShardIds.Should().BeEmpty();

        await RestartAsync(fixture.Workers[0]);

        (await RunRoundAsync()).Should().Contain("a pause has ended; pauses left: 0");
        searches[1].Should().Be(searches[0]);
        fixture.Replication.Current.Shards.Values.Should().OnlyContain(shard => shard.Scrub!.CleanUnixMs > 0);
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Repeat_ThatTheWorkerRefuses_IsTriedAgainBeforeThePauseEnds()
    {
        var worker = fixture.Workers[0];
        KillDuringNextSearch(worker);
        await RunRoundAsync();
        await RestartAsync(worker);
        worker.CrashDuringSearch(_ => throw new RpcException(new Status(StatusCode.Unavailable, "not ready")));
        (await RunRoundAsync()).Should().NotContain("a pause has ended");

        KillDuringNextSearch(worker);

        (await RunRoundAsync()).Should().Contain("paused for a day");
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(31, false)]
    [Trait("Category", "Long")]
    public async Task ThreeBreaks_PauseTheCollection_OnlyWithinAnHour(int minutesApart, bool pauses)
    {
        var output = "";
        foreach (var worker in fixture.Workers.All)
        {
            KillDuringNextSearch(worker);
            output = await RunRoundAsync("docs");
            await RestartAsync(worker);
            time.Skip(TimeSpan.FromMinutes(minutesApart));
        }

        output.Contains("paused for a day", StringComparison.Ordinal).Should().Be(pauses, output);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Pause_SparesUnrelatedWorkers_AndEndsWhenTheWorkerIsNoMember()
    {
        await CreateOnNewWorkersAsync();
        KillDuringNextSearch(fixture.Workers[0]);
        await RunRoundAsync("docs");

        await RunRoundAsync();
        VisitedShardIds.Should().Equal(3, 4);

        await fixture.Client.DeleteCollectionAsync(new() { Name = "docs" });
        (await RunRoundAsync()).Should().Contain("pauses left: 0");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FailingWorker_EndsItsRoundEarly_AndThenGetsOnlyTwoPlaces()
    {
        await fixture.RunAsync("settings", "set", "shards_per_collection=24");
        await fixture.Workers.CreateCollectionAsync("many");
        await CreateOnNewWorkersAsync();
        fixture.Workers[0].SetIsolated(true);

        await RunRoundAsync();
        ulong[] firstIds = [.. VisitedShardIds];
        await RunRoundAsync();

        firstIds.Length.Should().BeInRange(1, 8, "at most eight shards are scrubbed at once");
        VisitedShardIds.Except(firstIds).Should().Contain([27, 28]).And.HaveCountLessThanOrEqualTo(4);
    }

    // Returns the searches that the worker gets from now on.
    private static List<SearchRequest> KillDuringNextSearch(LiveWorker worker)
    {
        var searches = new List<SearchRequest>();
        worker.CrashDuringSearch(search =>
        {
            searches.Add(search);
            return searches.Count == 1;
        });
        return searches;
    }

    // Also waits until the driver knows that the worker has opened its shards.
    private async Task RestartAsync(LiveWorker worker)
    {
        await worker.StartAsync();
        await Eventually.ResultAsync(
            async () =>
            {
                await fixture.Workers.SendHeartbeatsAsync();
                return NeededWorkers.Find(fixture.Replication.Current);
            },
            neededIds => !neededIds.Any());
    }

    private async Task CreateOnNewWorkersAsync()
    {
        await fixture.Workers.AddAsync(3, Simulator.Workers.WorkerKind.FullSnapshots);
        var run = await fixture.RunAsync(
            "collections", "create", "other", "--dimension", "4", "--shards", "2", "--require", "full_snapshots");
        run.ExitCode.Should().Be(0, run.ToString());
        for (var round = 0; !fixture.Replication.Current.Shards.Values.All(shard => shard.Bootstrapped); round++)
        {
            round.Should().BeLessThan(1_000, "every shard should elect a leader");
            await fixture.Workers.SendHeartbeatsAsync();
        }

        await fixture.Workers.SendHeartbeatsAsync();
    }

    private async Task<string> RunRoundAsync(string? collection = null)
    {
        var run = await InProcessCli.CaptureAsync(async () =>
        {
            await follower.RunRoundAsync(collection, CancellationToken.None);
            return ExitCode.Done;
        });
        return run.Output;
    }
}
