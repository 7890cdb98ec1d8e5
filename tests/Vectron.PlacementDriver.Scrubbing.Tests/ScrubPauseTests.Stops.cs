using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests what a running scrub does while a worker is stopped.</summary>
public sealed partial class ScrubPauseTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("docs")]
    [Trait("Category", "Long")]
    public async Task StoppedWorker_PausesItsPeers_UntilItIsBack(string? collection)
    {
        await fixture.Workers[2].StopAsync();
        MarkSuspect(fixture.Workers[2]);

        (await RunRoundAsync(collection)).Should().Contain("paused on 2 workers (1, 2) while another");
        fixture.Workers.All.Should().OnlyContain(worker => worker.CallCount == 0);

        await RestartAsync(fixture.Workers[2]);
        (await RunRoundAsync(collection)).Should().Contain("pauses left: 0");
        VisitedShardIds.Should().Equal(1, 2);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("docs")]
    [Trait("Category", "Long")]
    public async Task StopThatTheDriverNoticesDuringARound_EndsItsSearches(string? collection)
    {
        var searchCount = 0;
        var stopped = fixture.Workers[2];
        fixture.Workers.All.ToList().ForEach(worker => worker.CrashDuringSearch(_ =>
        {
            searchCount++;
            MarkSuspect(stopped);
            time.Skip(TimeSpan.FromSeconds(1));
            return false;
        }));
        await stopped.StopSilentlyAsync();

        (await RunRoundAsync(collection)).Should().Contain("paused on 2 workers");

        searchCount.Should().BeLessThanOrEqualTo(1);
        VisitedShardIds.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Repeat_WaitsWhileAMajorityNeedsTheWorker()
    {
        var searches = KillDuringNextSearch(fixture.Workers[0]);
        await RunRoundAsync();
        await RestartAsync(fixture.Workers[0]);
        await fixture.Workers[2].StopAsync();
        MarkSuspect(fixture.Workers[2]);

        await RunRoundAsync();
        searches.Should().ContainSingle();

        await RestartAsync(fixture.Workers[2]);
        await RunRoundAsync();
        searches[1].Should().Be(searches[0]);
    }

    [Fact]
    public async Task OneStop_ThatBreaksSeveralSearches_CountsOnce()
    {
        var shard = (await fixture.GetShardsAsync())[0];
        var pauses = new ScrubPauses(fixture.Client, LiveWorkersFixture.QuickScrub, time);

        pauses.AddBreaks(Enumerable.Range(1, 3).Select(k => new CopySearch(shard, shard.Copies[0], [1], k)));

        pauses.Describe().Should().ContainSingle().Which.Should().StartWith("paused until worker");
    }

    private void MarkSuspect(LiveWorker worker) =>
        fixture.Replication.Apply(new MarkWorkersSuspect([new SilentWorker(worker.Id, long.MaxValue)]));
}
