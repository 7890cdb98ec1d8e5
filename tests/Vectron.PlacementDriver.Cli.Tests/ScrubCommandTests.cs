using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// Tests <c>scrub</c> and <c>worker confirm</c> against workers that lose vectors in the same way as real Vectron
/// workers.
/// </summary>
public sealed class ScrubCommandTests
{
    [Fact]
    public async Task OutageUnderWrites_ScrubRefillAndConfirm_EndWithThreeCompleteCopies()
    {
        await using var scene = await LiveScene.StartAsync();
        var (donor, staleWorker) = (scene.Workers[0], scene.Workers[2]);
        var earlyIds = scene.Docs.Write(LiveScene.Many);

        // The worker also misses deletes. The deleted vectors that it still holds must not count as missing from the
        // other replicas.
        await using (scene.Docs.StartLoad())
        {
            await scene.WhileStoppedAsync(staleWorker, () =>
            {
                scene.Docs.Write(LiveScene.Many);
                scene.Docs.Delete(earlyIds.Take(LiveScene.Many / 4));
            });
            (await scene.ScrubAsync()).Should().Be((7, "3:lacking"));
        }

        (await scene.RoutedWorkerIdsAsync()).Should().Equal(1, 2);
        (await scene.RunAsync("doctor")).Output.Should().Contain("2 shards (1, 2) lack vectors on worker 3");
        (await scene.RunAsync("shards", "--problems")).Output.Should().Contain("incomplete copy on worker 3");
        var refused = await scene.RunAsync("worker", "confirm", "3", "--yes", "--rate", "100000");
        (refused.ExitCode, refused.Errors.Contains("worker 3 is not confirmed: shard 1 on worker 3 lacks", StringComparison.Ordinal)).Should().Be((5, true), refused.ToString());

        await scene.Workers.BeatAsync();
        await donor.StopAsync();
        await staleWorker.StopAsync();
        staleWorker.RefillFrom(donor);
        await donor.StartAsync();
        await staleWorker.StartAsync();
        await Eventually.ResultAsync(() => scene.ScrubAsync(), result => result == (0, ""));
        (await scene.RoutedWorkerIdsAsync()).Should().NotContain(3, "only confirm clears a mark");

        (await scene.RunAsync("worker", "confirm", "3", "--rate", "100000")).ExitCode.Should().Be(9);
        foreach (var id in (string[])["3", "1"])
        {
            var confirmed = await scene.RunAsync("worker", "confirm", id, "--yes", "--rate", "100000");
            confirmed.Output.Should().Contain($"the 2 copies on worker {id} count as complete", confirmed.ToString()).And.Contain("Sampling is not a proof");
        }

        (await scene.CopiesAsync()).Should().HaveCount(6).And.OnlyContain(copy => copy.Proven && !copy.Marked);
        (await scene.RoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
        foreach (var worker in scene.Workers.All)
        {
            worker.IdsOf("docs").Order().Should().Equal(scene.Docs.Ids.Order());
        }
    }

    [Fact]
    public async Task Scrub_UnderWritesAndDeletes_FindsNoProblem()
    {
        await using var scene = await LiveScene.StartAsync();
        scene.Docs.Write(50);

        await using (scene.Docs.StartLoad())
        {
            for (var i = 0; i < 3; i++)
            {
                (await scene.ScrubAsync()).Should().Be((0, ""));
            }
        }
    }

    [Fact]
    public async Task Scrub_WithTrustedReplicas_StillTakesTheCopyOutOfEveryRoute()
    {
        await using var scene = await LiveScene.StartAsync();
        await using var cache = new RouteCache(scene.Client);
        var trusted = await scene.RunAsync("settings", "set", "trust_replicas=1");
        (trusted.ExitCode, trusted.Errors.Contains("warning: trust_replicas=1 can lose data", StringComparison.Ordinal)).Should().Be((0, true));
        var lostId = scene.Docs.Write(20)[0];
        scene.Workers[0].Lose(lostId);

        (await scene.ScrubAsync("--dry-run")).Should().Be((7, "1:lacking"));
        (await scene.CopiesAsync()).Should().NotContain(copy => copy.Marked);
        (await scene.ScrubAsync()).Should().Be((7, "1:lacking"));

        (await scene.RunAsync("doctor")).Output.Should().Contain("trust_replicas=1 can lose data");
        (await scene.RunAsync("route", "docs", lostId)).Output.Should().NotContain(scene.Workers[0].Address);
        await cache.WaitUntilReadyAsync();
        var shard = await Eventually.ResultAsync(() => Task.FromResult(cache.Find("docs", lostId)), found => found?.ReplicaAddresses.Length == 2);
        shard!.ReplicaAddresses.Should().BeEquivalentTo(scene.Workers[1].Address, scene.Workers[2].Address).And.Contain(shard.ServingAddress);
    }

    [Fact]
    public async Task Scrub_WhenEveryReplicaLacksVectors_RoutesToAllReplicasAndReportsIt()
    {
        await using var scene = await LiveScene.StartAsync();
        var ids = scene.Docs.Write(60);
        for (var i = 0; i < ids.Length; i++)
        {
            scene.Workers[i % 3].Lose(ids[i]);
        }

        var run = await scene.RunAsync("scrub", "docs");

        run.ExitCode.Should().Be(7);
        run.Output.Should().Contain("In 2 shards every replica lacks vectors");
        (await scene.RoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
    }

    [Fact]
    public async Task Scrub_WhenOneCompleteReplicaMissedADelete_DoesNotMarkTheOtherReplicas()
    {
        await using var scene = await LiveScene.StartAsync();
        var id = scene.Docs.Write(20)[0];
        scene.Workers[0].Lose(id);
        scene.Workers[1].Lose(id);
        (await scene.CopiesAsync()).Should().OnlyContain(copy => copy.Proven);

        (await scene.ScrubAsync()).Should().Be((7, "3:stale"));

        (await scene.RunAsync("scrub", "docs")).Output.Should().Contain("Some vectors exist on only some replicas");
        (await scene.RoutedWorkerIdsAsync()).Should().Equal(1, 2, 3);
    }

    [Fact]
    public async Task Confirm_WithoutARefill_RechecksTheVectorThatCausedTheMark()
    {
        await using var scene = await LiveScene.StartAsync();
        var lostId = scene.Docs.Write(20)[0];
        scene.Workers[2].Lose(lostId);
        (await scene.ScrubAsync()).Should().Be((7, "3:lacking"));

        // After these writes, a new sample covers only about one vector in thirty.
        scene.Docs.Write(20 * LiveScene.Many);
        var run = await scene.RunAsync("worker", "confirm", "3", "--yes", "--searches", "1", "--rate", "100000");

        (run.ExitCode, run.Errors.Contains($"such as '{lostId}'", StringComparison.Ordinal)).Should().Be((5, true), run.ToString());
    }

    [Fact]
    public async Task ScrubAndConfirm_WhileAReplicaDoesNotAnswer_FailAndMarkNothing()
    {
        await using var scene = await LiveScene.StartAsync();
        scene.Docs.Write(20);
        await scene.Workers[2].StopAsync();

        await Eventually.ResultAsync(() => scene.ScrubAsync(), result => result == (7, "3:unchecked"));
        var confirm = await scene.RunAsync("worker", "confirm", "1", "--yes");

        confirm.ExitCode.Should().Be(5);
        confirm.Errors.Should().Contain("on worker 3 was not checked: Search failed with Unavailable");
        (await scene.CopiesAsync()).Should().NotContain(copy => copy.Marked);
    }

    [Theory]
    [InlineData("cosine")]
    [InlineData("dot")]
    public async Task Scrub_OfSearchOnlyWorkers_MarksTheWorkerThatJoinedLate(string distance)
    {
        await using var scene = await LiveScene.StartAsync(distance: distance);
        await scene.Workers.AddSearchOnlyAsync();
        scene.Docs.Write(LiveScene.Many);
        await scene.Workers.AddSearchOnlyAsync();
        scene.Docs.Write(100);
        (await scene.RoutedWorkerIdsAsync()).Should().Equal(1, 2, 3, 4, 5);

        (await scene.ScrubAsync()).Should().Be((7, "5:lacking"));

        (await scene.RoutedWorkerIdsAsync()).Should().Equal(1, 2, 3, 4);
    }

    [Fact]
    public async Task Scrub_BelowItsFeatureLevel_ReportsIncompleteCopiesWithoutMarkingThem()
    {
        await using var scene = await LiveScene.StartAsync(featureLevel: 2);
        scene.Workers[0].Lose(scene.Docs.Write(20)[0]);

        var run = await scene.RunAsync("scrub", "docs");

        run.ExitCode.Should().Be(7);
        run.Output.Should().Contain("on worker 1 lacks 1 of").And.Contain("Not all of these copies could be marked").And.Contain("feature level 3");
    }

    [Fact]
    public async Task ScrubAndConfirm_MatchTheirGoldenFiles()
    {
        await using var scene = await LiveScene.StartAsync();
        var ids = scene.Docs.Write(20);

        await scene.GoldenAsync("scrub-json", "scrub", "docs", "-o", "json");
        await scene.GoldenAsync("worker-confirm-dry-run", "worker", "confirm", "1", "--dry-run");
        await scene.GoldenAsync("worker-confirm", "worker", "confirm", "1", "--yes");
        await scene.GoldenAsync("worker-confirm-json", "worker", "confirm", "1", "--yes", "-o", "json");
        scene.Workers[2].Lose(ids[0]);
        await scene.GoldenAsync("scrub-dry-run", "scrub", "docs", "--dry-run");
        await scene.GoldenAsync("scrub", "scrub", "docs");

        (await scene.RunAsync("scrub", "nothing")).ExitCode.Should().Be(4);
        (await scene.RunAsync("worker", "confirm", "9", "--yes")).ExitCode.Should().Be(4);
        (await scene.RunAsync("worker", "confirm", "x", "--yes")).ExitCode.Should().Be(2);
        (await scene.RunAsync("scrub", "docs", "--rate", "0")).Errors.Should().Contain("--rate is 0, must be from 1 to 100000");
    }
}
