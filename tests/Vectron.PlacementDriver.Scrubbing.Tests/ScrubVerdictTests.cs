using System.Text.Json;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests how <c>scrub</c> and <c>worker confirm</c> judge votes, empty samples and indexes, and who asks for a scrub.</summary>
public sealed class ScrubVerdictTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_IgnoresAnAbsenceFromAMarkedCopy_AndAdvisesANewCollection()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = fixture.Docs.Write(20)[0];
        fixture.Workers[2].LoseVector(id);
        (await fixture.ScrubAsync()).Should().Be((7, "3:lacking"));

        fixture.Workers[1].LoseVector(id);

        (await fixture.ScrubAsync()).Should().Be((7, "1:differs 2:differs 3:differs"));
        var refused = await ConfirmAsync(fixture, "3");
        refused.ExitCode.Should().Be(5);
        refused.Output.Should().ContainAll("into a new collection", id);
        (await fixture.RunAsync("doctor", "-o", "json")).Output.Should().Contain("into a new collection");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_WhenTwoReplicasAreNearlyEmpty_ReportsTheDifferencesAndMarksNothing()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var lostIds = fixture.Docs.Write(100)[10..];
        Array.ForEach(lostIds, fixture.Workers[1].LoseVector);
        Array.ForEach(lostIds, fixture.Workers[2].LoseVector);

        (await fixture.ScrubAsync()).Should().Be((7, "1:differs 2:differs 3:differs"));

        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1);
        (await fixture.RunAsync("doctor")).Output.Should().Contain("the copies of 2 shards (1, 2) differ on workers 1, 2 and 3");
        (await ConfirmAsync(fixture, "2")).ExitCode.Should().Be(5);

        fixture.Docs.Update(lostIds);
        (await fixture.ScrubAsync()).Should().Be((0, ""));
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("differ");
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_OfAReplicaThatMissedUpdates_MarksItAsStaleAndListsTheIds()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var ids = fixture.Docs.Write(20);
        await fixture.Workers[2].RunCutOffAsync(() =>
        {
            fixture.Docs.Update(ids);
            fixture.Docs.Delete(fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction));
        });

        // With a real clock, a slow scrub would record each shard in a call of its own.
        await fixture.ScrubListedAsync(await fixture.GetShardsAsync());
        using var json = JsonDocument.Parse((await fixture.RunAsync("scrub", "docs", "-o", "json", "--rate", "100000")).Output);

        var copies = json.RootElement.GetProperty("copies").EnumerateArray().ToArray();
        copies.SelectMany(copy => copy.GetProperty("staleIds").EnumerateArray()).Select(id => id.GetString()).Should().BeEquivalentTo(ids);
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2);
        (await fixture.RunAsync("history")).Output.Should().Contain("worker 3 holds old values or deleted vectors in 2 of its shards");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ScrubAndConfirm_OfEmptyReplicas_GiveThemNoVoteAndTakeAnEmptySampleForNoProof()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        (await ConfirmAsync(fixture, "1")).ExitCode.Should().Be(0, "the shards were never written");
        var ids = fixture.Docs.Write(20);
        await fixture.ReportWritesAsync();
        Array.ForEach(ids, fixture.Workers[1].LoseVector);
        Array.ForEach(ids, fixture.Workers[2].LoseVector);

        (await fixture.ScrubAsync("--dry-run")).Should().Be((7, "2:lacking 3:lacking"));

        Array.ForEach(ids, fixture.Workers[0].LoseVector);
        (await fixture.RunAsync("scrub", "docs")).Output.Should().Contain("Every copy is empty in 2 shards")
            .And.NotContain("No sampled vector is missing")
            .And.MatchRegex(@"(?i)differs +empty")
            .And.MatchRegex(@"(?m)^ *1 +\S+ +2( +0){6} +2 *$", "neither copy counts as ok");
        (await fixture.ScrubAsync()).Should().Be((0, ""));
        fixture.Replication.Current.Shards.Values.Should().OnlyContain(shard => shard.Scrub!.WasEmpty == true);
        fixture.Replication.Apply(new StateMachine.Copies.MarkCopies(1, [1]));
        (await fixture.ScrubAsync()).Should().Be((7, "1:unchecked 2:unchecked 3:unchecked"));
        var refused = await ConfirmAsync(fixture, "1");
        (refused.ExitCode, refused.Errors.Contains("the sample is empty in 2 shards", StringComparison.Ordinal)).Should().Be((5, true), refused.ToString());
        (await fixture.RunAsync("doctor", "-o", "json")).Output.Should().Contain("shards-empty");
        (await ConfirmAsync(fixture, "1", "--allow-empty")).ExitCode.Should().Be(0);
        (await fixture.RunAsync("doctor", "-o", "json")).Output.Should().NotContain("shards-empty");
    }

    // Far from the origin, the two rankings have little in common.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Scrub_OfADotCollection_JudgesIndexesByTheWorkersOwnRanking(bool computesDotProducts)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(distance: "dot");
        fixture.Workers.All.Where(_ => computesDotProducts).ToList().ForEach(worker => worker.ComputeDotProducts());
        fixture.Docs.ValueRange = (1, 2);
        fixture.Docs.Write(600);
        fixture.Workers[1].SetIndexedPercent(45);

        var report = await fixture.ScrubListedAsync((await fixture.GetShardsAsync())[..1]);

        report.Copies.Where(copy => copy.PoorIndex).Select(copy => copy.WorkerId).Should().Equal(2);
    }

    [Theory]
    [InlineData("cosine")]
    [InlineData("dot")]
    [Trait("Category", "Long")]
    public async Task ScrubAndConfirm_OfAPoorIndex_AvoidTheReplicaUntilItIsGoodAgain(string distance)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(distance: distance, dimension: 8);
        fixture.Docs.Write(400);
        fixture.Workers[1].SetIndexedPercent(40);

        (await fixture.ScrubAsync()).Should().Be((7, "2:poorIndex"));

        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 3);
        (await fixture.GetCopiesAsync()).Should().OnlyContain(copy => !copy.Marked, "the store is complete");
        (await fixture.GetCopiesAsync()).Should().OnlyContain(copy => copy.PoorIndex == (copy.MissedVectorId != ""));
        var refused = await ConfirmAsync(fixture, "2");
        (refused.ExitCode, refused.Errors.Contains("has a poor index", StringComparison.Ordinal)).Should().Be((5, true), refused.ToString());

        fixture.Workers[1].SetIndexedPercent(100);
        (await ConfirmAsync(fixture, "2")).ExitCode.Should().Be(0);
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_OfVectorsFarFromTheOrigin_SamplesMoreThanTheNearestFew()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(distance: "euclidean", dimension: 8);
        fixture.Docs.ValueRange = (0, 255);
        fixture.Docs.Write(1_000);

        var run = await fixture.RunAsync("scrub", "docs", "-o", "json", "--searches", "3", "--rate", "100000");

        using var json = JsonDocument.Parse(run.Output);
        json.RootElement.GetProperty("copies").EnumerateArray().Should().OnlyContain(copy => copy.GetProperty("sampled").GetInt32() > 180);
        run.ExitCode.Should().Be(0);
    }

    [Theory]
    [InlineData(300, 78, false, true)]
    [InlineData(200, 142, false, true)]
    [InlineData(200, 156, false, false)]
    [InlineData(200, 156, true, true)]
    [InlineData(200, 172, true, false)]
    [InlineData(5, 3, false, false)]
    [InlineData(1, 0, false, true)]
    [InlineData(0, 0, false, false)]
    [InlineData(0, 0, true, true)]
    public void IsPoor_NeedsAShareClearlyBelow80Percent_AndLastsUntilThatShareIsReached(int sought, int found, bool wasPoor, bool isPoor) =>
        new SearchRecall(sought, found).IsPoor(wasPoor).Should().Be(isPoor);

    [Theory]
    [InlineData(WorkerKind.Today, true)]
    [InlineData(WorkerKind.FullSnapshots, false)]
    [Trait("Category", "Long")]
    public async Task CommandsThatGiveUpCopies_WithYes_WarnAndAskForAScrubWhereCopiesMayBeIncomplete(WorkerKind kind, bool asksForScrub)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: kind);
        await fixture.RunAsync("settings", "set", "trust_replicas=1", "--yes");
        fixture.Docs.Write(20);
        await fixture.Workers.AddAsync(1, kind);
        await fixture.ReportWritesAsync();

        CliRun[] runs =
        [
            await fixture.RunAsync("moves", "start", "1", "--from", "1", "--to", "4", "--dry-run"),
            await fixture.RunAsync("worker", "drain", "1", "--yes"),
            await fixture.RunAsync("placement", "set", "docs", "--replication-factor", "1", "--yes"),
        ];

        runs.Should().AllSatisfy(run => run.ExitCode.Should().Be(0, run.ToString()));
        runs[..2].Should().AllSatisfy(run => Warns(run, "Run 'vectron-pd scrub' for that collection first"));
        Warns(runs[^1], "They are deleted only after a scrub");
        runs[^1].Errors.Should().Contain("to 1 deletes 4 copies of its shards. They cannot come back");
        (await fixture.RunAsync("placement", "set", "docs", "--replication-factor", "3")).Errors.Should().NotContain("cannot come back");

        void Warns(CliRun run, string text) =>
            run.Errors.Contains(text, StringComparison.Ordinal).Should().Be(asksForScrub, run.ToString());
    }

    private static Task<CliRun> ConfirmAsync(LiveWorkersFixture fixture, params string[] arguments) =>
        fixture.RunAsync(["worker", "confirm", .. arguments, "--yes", "--rate", "100000"]);
}
