using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>
/// Tests <c>scrub</c> and <c>worker confirm</c> against workers that lose vectors in the same way as real Vectron
/// workers.
/// </summary>
/// <remarks>
/// A scrub result holds the exit code and the findings. In <c>(7, "3:lacking")</c>, exit code 7 means that the scrub
/// found a problem, and "3:lacking" means that a copy on worker 3 lacks vectors.
/// </remarks>
public sealed class ScrubCommandTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Confirm_AfterLaterWritesReplacedAllThatAWorkerMissed_RestoresThreeCompleteCopies()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var staleWorker = fixture.Workers[2];
        var earlyIds = fixture.Docs.Write(100);

        // While it is stopped, the stale worker misses both writes and deletes. The deleted vectors that it still holds
        // must not count as missing from the other replicas.
        await fixture.RunWhileStoppedAsync(staleWorker, () =>
        {
            fixture.Docs.Delete(earlyIds.Take(25));
            fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction);
        });
        (await ScrubWhileNewVectorsChangeAsync(fixture)).Should().Be((7, "3:lacking"));

        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2);
        (await fixture.RunAsync("doctor")).Output.Should().Contain("2 shards (1, 2) lack vectors on worker 3");
        (await fixture.RunAsync("shards", "--problems")).Output.Should().Contain("incomplete copy on worker 3");
        var refused = await fixture.RunAsync("worker", "confirm", "3", "--yes", "--rate", "100000");
        (refused.ExitCode, refused.Errors.Contains("worker 3 is not confirmed: shard 1 on worker 3 lacks", StringComparison.Ordinal)).Should().Be((5, true), refused.ToString());

        fixture.Docs.Update(fixture.Docs.VectorIds);
        fixture.Docs.Delete(earlyIds.Take(25));
        await Eventually.ResultAsync(() => fixture.ScrubAsync(), result => result == (0, ""));
        (await fixture.GetRoutedWorkerIdsAsync()).Should().NotContain(3, "a copy stays marked as incomplete until 'worker confirm' succeeds");

        (await fixture.RunAsync("worker", "confirm", "3", "--rate", "100000")).ExitCode.Should().Be(9);
        foreach (var id in (string[])["3", "1"])
        {
            var confirmed = await fixture.RunAsync("worker", "confirm", id, "--yes", "--rate", "100000");
            confirmed.Output.Should().Contain($"the copies on worker {id} (2 in total) count as complete", confirmed.ToString()).And.Contain("Sampling is not a proof");
        }

        (await fixture.GetCopiesAsync()).Should().HaveCount(6).And.OnlyContain(copy => copy.Proven && !copy.Marked);
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
        foreach (var worker in fixture.Workers.All)
        {
            worker.GetVectorIds("docs").Order().Should().Equal(fixture.Docs.VectorIds.Order());
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_UnderWritesAndDeletes_FindsNoProblem()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Write(50);

        await using (fixture.Docs.StartLoad())
        {
            for (var i = 0; i < 3; i++)
            {
                (await fixture.ScrubAsync()).Should().Be((0, ""));
            }
        }
    }

    [Fact]
    public async Task Scrub_WithTrustReplicasSet_StillRemovesIncompleteCopyFromEveryRoute()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await using var cache = new RouteCache(fixture.Client);
        var setTrustReplicas = await fixture.RunAsync("settings", "set", "trust_replicas=1", "--yes");
        (setTrustReplicas.ExitCode, setTrustReplicas.Errors.Contains("warning: trust_replicas=1 can lose data", StringComparison.Ordinal)).Should().Be((0, true));
        var lostId = fixture.Docs.Write(20)[0];
        fixture.Workers[0].LoseVector(lostId);

        (await fixture.ScrubAsync("--dry-run")).Should().Be((7, "1:lacking"));
        (await fixture.GetCopiesAsync()).Should().NotContain(copy => copy.Marked);
        (await fixture.ScrubAsync()).Should().Be((7, "1:lacking"));

        (await fixture.RunAsync("doctor")).Output.Should().Contain("trust_replicas=1 can lose data");
        (await fixture.RunAsync("route", "docs", lostId)).Output.Should().NotContain(fixture.Workers[0].Address);
        await cache.WaitUntilReadyAsync();
        var shard = await Eventually.ResultAsync(() => Task.FromResult(cache.Find("docs", lostId)), found => found?.ReplicaAddresses.Length == 2);
        shard!.ReplicaAddresses.Should().BeEquivalentTo(fixture.Workers[1].Address, fixture.Workers[2].Address).And.Contain(shard.ServingAddress);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_WhenEveryReplicaLacksVectors_WarnsAndKeepsTheFullestInTheRoute()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var ids = fixture.Docs.Write(60);
        for (var i = 0; i < ids.Length; i++)
        {
            // The first worker loses a fifth of the vectors, and each other one two fifths.
            fixture.Workers[((i % 5) + 1) / 2].LoseVector(ids[i]);
        }

        var run = await fixture.RunAsync("scrub", "docs");

        run.ExitCode.Should().Be(7);
        run.Output.Should().Contain("In 2 shards, every replica lacks vectors");
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_WhenOneCompleteReplicaMissedADelete_BlamesOnlyThatReplica()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = fixture.Docs.Write(20)[0];

        // Removing the vector from workers 1 and 2 simulates a delete that worker 3 missed.
        fixture.Workers[0].LoseVector(id);
        fixture.Workers[1].LoseVector(id);
        (await fixture.GetCopiesAsync()).Should().OnlyContain(copy => copy.Proven);

        (await fixture.ScrubAsync()).Should().Be((7, "3:stale"));

        (await fixture.RunAsync("scrub", "docs")).Output.Should()
            .Contain("A scrub cannot tell a lost insert from a missed delete");
        var route = (await fixture.RunAsync("route", "docs", id)).Output;
        fixture.Workers.All.Where(worker => route.Contains(worker.Address, StringComparison.Ordinal))
            .Select(worker => worker.Id).Should().BeSubsetOf([1UL, 2UL]);
        (await fixture.GetCopiesAsync()).Where(copy => copy.Marked).Select(copy => copy.WorkerId).Should().Equal(3UL);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Confirm_OfAMarkedCopyThatStillLacksAVector_RechecksTheMissingVectorAndFails()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var lostId = fixture.Docs.Write(20)[0];
        fixture.Workers[2].LoseVector(lostId);
        (await fixture.ScrubAsync()).Should().Be((7, "3:lacking"));

        // After these writes, a new sample covers only about one vector in thirty, so it would probably miss the lost
        // vector.
        fixture.Docs.Write(20_000);
        var run = await fixture.RunAsync("worker", "confirm", "3", "--yes", "--searches", "1", "--rate", "100000");

        (run.ExitCode, run.Errors.Contains($"such as '{lostId}'", StringComparison.Ordinal)).Should().Be((5, true), run.ToString());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ScrubAndConfirm_WhileAReplicaDoesNotAnswer_FailAndMarkNothing()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Write(20);
        await fixture.Workers[2].StopAsync();

        await Eventually.ResultAsync(() => fixture.ScrubAsync(), result => result == (7, "3:unchecked"));
        var confirm = await fixture.RunAsync("worker", "confirm", "1", "--yes");

        confirm.ExitCode.Should().Be(5);
        confirm.Errors.Should().Contain("on worker 3 was not checked: GetVector failed with Unavailable");
        (await fixture.GetCopiesAsync()).Should().NotContain(copy => copy.Marked);
    }

    [Theory]
    [InlineData("cosine")]
    [InlineData("dot")]
    [Trait("Category", "Long")]
    public async Task Scrub_OfSearchOnlyWorkers_MarksTheWorkerThatJoinedLate(string distance)
    {
        var time = new SettableTimeProvider(DateTimeOffset.UtcNow);
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(distance: distance, time: time);
        await fixture.Workers.AddSearchOnlyAsync();

        // A search-only worker needs a heartbeat's time to connect to the shards' leaders.
        time.Advance(TimeSpan.FromSeconds(6));
        await fixture.Workers.SendHeartbeatsAsync();
        fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction);
        await fixture.Workers.SendHeartbeatsAsync();
        await fixture.Workers.AddSearchOnlyAsync();
        fixture.Workers.All.ToList().ForEach(worker => worker.ComputeDotProducts());
        fixture.Docs.Write(40);
        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
        (await fixture.RunAsync("doctor")).Output.Should().Contain("is in no route until a scrub")
            .And.Contain("may have missed writes to 2 shards");

        var report = await fixture.ScrubListedAsync(await fixture.GetShardsAsync());

        report.Clean.Should().BeFalse();
        report.GetProblems().Should().OnlyContain(copy => copy.WorkerId == 5 && copy.Status == CopyStatus.Lacking);

        (await fixture.GetRoutedWorkerIdsAsync()).Should().Equal(1, 2, 3, 4);
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("search-only worker 4");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ScrubAndConfirm_MatchTheirGoldenFiles()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var ids = fixture.Docs.Write(20);

        await fixture.ShouldMatchGoldenAsync("scrub-json", "scrub", "docs", "-o", "json");
        await fixture.ShouldMatchGoldenAsync("worker-confirm-dry-run", "worker", "confirm", "1", "--dry-run");
        await fixture.ShouldMatchGoldenAsync("worker-confirm", "worker", "confirm", "1", "--yes");
        await fixture.ShouldMatchGoldenAsync("worker-confirm-json", "worker", "confirm", "1", "--yes", "-o", "json");
        fixture.Workers[2].LoseVector(ids[0]);
        await fixture.ShouldMatchGoldenAsync("scrub-dry-run", "scrub", "docs", "--dry-run");
        await fixture.ShouldMatchGoldenAsync("scrub", "scrub", "docs");

        (await fixture.RunAsync("scrub", "nothing")).ExitCode.Should().Be(4);
        (await fixture.RunAsync("worker", "confirm", "9", "--yes")).ExitCode.Should().Be(4);
        (await fixture.RunAsync("worker", "confirm", "x", "--yes")).ExitCode.Should().Be(2);
        (await fixture.RunAsync("scrub", "docs", "--rate", "0")).Errors.Should().Contain("--rate is 0, must be from 1 to 100000");
    }

    // The usual load changes random vectors. During a slow scrub, it would replace all that a worker has missed.
    private static async Task<(int, string)> ScrubWhileNewVectorsChangeAsync(LiveWorkersFixture fixture)
    {
        var scrub = fixture.ScrubAsync();
        while (!scrub.IsCompleted)
        {
            var ids = fixture.Docs.Write(2);
            await fixture.Workers.SendHeartbeatsAsync();
            fixture.Docs.Update(ids);
            await fixture.Workers.SendHeartbeatsAsync();
            fixture.Docs.Delete(ids);
        }

        return await scrub;
    }
}
