using Vectron.PlacementDriver.Cli.Commands.Collections;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Tests the scrub that <c>placement set</c> runs for a lower factor. Most pause scheduling, so that nothing is removed meanwhile.</summary>
public sealed class LowerFactorCommandTests
{
    [Theory]
    [InlineData(WorkerKind.Today)]
    [InlineData(WorkerKind.FullSnapshots)]
    [Trait("Category", "Long")]
    public async Task SoundCollection_IsScrubbed_AndNoRemovalWaits(WorkerKind kind)
    {
        await using var fixture = await StartAsync(kind);

        (await LowerAsync(fixture, "--dry-run")).ExitCode.Should().Be(0);
        fixture.Workers[0].CallCount.Should().Be(0);
        var run = await LowerAsync(fixture);

        (run.ExitCode, run.Output.Contains("A scrub compared 20 sampled vectors in 2 shards", StringComparison.Ordinal)).Should().Be((0, true), run.ToString());
        run.Output.Should().NotContain("the removal waits");
        (await fixture.GetShardsAsync()).Should().OnlyContain(shard => shard.RemovalObstacle.Length == 0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task UnreachableWorker_LeavesTheRemovalWaiting_UntilTheCommandIsRepeated()
    {
        await using var fixture = await StartAsync();
        await fixture.Workers[2].StopAsync();

        var run = await LowerAsync(fixture);

        run.ExitCode.Should().Be(0);
        run.Output.Should().ContainAll("docs: changed", "on worker 3 was not checked", "the removal waits in 2 shards");
        (await fixture.RunAsync("doctor")).Output.Should().Contain("the removal waits for a scrub");

        await fixture.Workers[2].StartAsync();
        await Eventually.ResultAsync(() => LowerAsync(fixture), again => !again.Output.Contains("the removal waits", StringComparison.Ordinal));
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("the removal waits for a scrub");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task CopiesThatEachHoldSomethingUnique_StayUnlessTheLossIsAccepted()
    {
        await using var fixture = await StartAsync();
        var ids = fixture.Docs.Write(60);
        for (var i = 0; i < ids.Length; i++)
        {
            fixture.Workers[i % 3].LoseVector(ids[i]);
        }

        (await LowerAsync(fixture)).Output.Should().ContainAll("on worker 1 lacks", "the removal waits in 2 shards");

        var calls = fixture.Workers[0].CallCount;
        var run = await LowerAsync(fixture, "--accept-loss");

        (run.ExitCode, run.Errors.Contains("With --accept-loss nothing is checked", StringComparison.Ordinal)).Should().Be((0, true), run.ToString());
        fixture.Workers[0].CallCount.Should().Be(calls);
        (await fixture.GetShardsAsync()).Should().OnlyContain(shard => shard.RemovalObstacle.Length == 0);
        (await LowerAsync(fixture)).Output.Should().ContainAll("--accept-loss is withdrawn", "the removal waits in 2 shards").And.NotContain("nothing was changed");
    }

    [Fact]
    public async Task EmptiedCollection_KeepsItsReplicas_AndDoctorNamesTheWayOut()
    {
        await using var fixture = await StartAsync();
        fixture.Docs.Delete(fixture.Docs.VectorIds);

        (await LowerAsync(fixture)).Output.Should().ContainAll("nothing was compared", "the removal waits in 2 shards");

        (await fixture.RunAsync("doctor")).Output.Should().Contain("worker confirm 1 --allow-empty");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task BusyCollection_IsScrubbedAgain_UntilItHasItsFactor()
    {
        var time = new SkippingClock();
        await using var fixture = await StartAsync(time: time);
        await fixture.RunAsync("scheduling", "resume", "repair");
        await fixture.Client.Admin.SetPlacementAsync(
            new SetPlacementRequest { Collection = "docs", Rules = new() { ReplicationFactor = 1 } });
        var scrub = new RemovalScrub(fixture.Client, "docs", LiveWorkersFixture.QuickScrub, new HurriedClock());
        await scrub.ScrubOnceAsync(CancellationToken.None);
        await Eventually.ResultAsync(fixture.GetShardsAsync, shards => shards.All(shard => shard.SurplusCheck == SurplusCheck.Done));

        // Removals wait until the workers have run for five minutes. By then the first scrub has long expired.
        for (var i = 0; i < 62; i++)
        {
            await PassHeartbeatAsync(writes: 5);
        }

        // The hurried wait gives up if a slow machine delays the heartbeats, so it is repeated.
        var following = Eventually.ResultAsync(
            () => scrub.RescrubUntilRemovedAsync(_ => { }, CancellationToken.None),
            result => result.Code == ExitCode.Done);
        await Eventually.ResultAsync(() => PassHeartbeatAsync(writes: 0), _ => following.IsCompleted);

        await following;
        (await fixture.GetCopiesAsync()).Should().HaveCount(2);
        (await LowerAsync(fixture, "--wait")).Output.Should().Contain("No surplus replica is left");
        fixture.Workers.All.SelectMany(worker => worker.GetVectorIds("docs")).Distinct().Should().HaveCount(330);

        async Task<ShardCopies[]> PassHeartbeatAsync(int writes)
        {
            time.Skip(TimeSpan.FromSeconds(5));
            fixture.Docs.Write(writes);
            await fixture.Workers.SendHeartbeatsAsync();
            return await fixture.GetShardsAsync();
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task BusyCollection_WithoutWait_ReturnsAndSaysWhatItNeeds()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("scheduling", "resume", "repair");

        var lowering = LowerAsync(fixture);
        await Eventually.ResultAsync(
            async () =>
            {
                fixture.Docs.Write(1);
                await fixture.ReportWritesAsync();
                return lowering.IsCompleted;
            },
            isDone => isDone);

        var run = await lowering;
        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.Should().ContainAll("surplus replicas remain in 2 shards", "--wait", "a running scrubber");
        (await fixture.GetCopiesAsync()).Should().HaveCount(6);
    }

    [Theory]
    [InlineData("pause", "3s")]
    [InlineData("resume", "100ms")]
    [Trait("Category", "Long")]
    public async Task Wait_WhileSurplusReplicasRemain_TimesOut(string scheduling, string timeout)
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("scheduling", scheduling, "repair");

        var run = await LowerAsync(fixture, "--wait", "--wait-timeout", timeout);

        run.ExitCode.Should().Be(8, run.ToString());
        run.Output.Should().ContainAll("the change continues", "surplus replicas remain in 2 shards");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Wait_WhenAnObstacleLasts_GivesUpAndNamesIt()
    {
        await using var fixture = await StartAsync();
        fixture.Docs.Delete(fixture.Docs.VectorIds);
        await fixture.RunAsync("scheduling", "resume", "repair");
        await LowerAsync(fixture);
        var scrub = new RemovalScrub(fixture.Client, "docs", LiveWorkersFixture.QuickScrub, new HurriedClock());

        var code = await scrub.ScrubUntilRemovedAsync(
            removals => removals.Poll!(_ => { }, default), CancellationToken.None);

        code.Should().Be(ExitCode.No);
        scrub.Warnings.Should().ContainMatch("the removal waits in 2 shards*");
    }

    private static async Task<LiveWorkersFixture> StartAsync(WorkerKind kind = WorkerKind.Today, TimeProvider? time = null)
    {
        var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: kind, time: time);
        await fixture.RunAsync("scheduling", "pause", "repair");
        fixture.Docs.Write(20);
        await fixture.ReportWritesAsync();
        return fixture;
    }

    private static Task<CliRun> LowerAsync(LiveWorkersFixture fixture, params string[] arguments) =>
        fixture.RunAsync(
            ["placement", "set", "docs", "--replication-factor", "1", "--rate", "100000", "--yes", .. arguments]);
}
