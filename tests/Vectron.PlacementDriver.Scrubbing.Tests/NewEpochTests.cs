namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>A scrub gives the workers time to learn the epochs that it uses.</summary>
public sealed class NewEpochTests
{
    [Fact]
    public async Task Scrub_RightAfterAFreeze_ChecksEveryCopy()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Write(10);
        await fixture.RunAsync("freeze", "declare");
        await fixture.Workers.SendHeartbeatsAsync();
        var oldEpoch = (await fixture.GetShardsAsync())[0].Epoch;
        (await fixture.RunAsync("freeze", "leave", "--force", "--yes")).ExitCode.Should().Be(0);
        var shards = await fixture.GetShardsAsync();
        shards[0].Epoch.Should().BeGreaterThan(oldEpoch);

        var scrubber = new Scrubber(fixture.Client, LiveWorkersFixture.QuickScrub, TimeProvider.System);
        var report = await scrubber.RunAsync([.. shards], _ => { }, CancellationToken.None);

        report.Copies.Should().HaveCount(6).And.OnlyContain(copy => copy.Status == CopyStatus.Ok);
    }

    [Fact]
    public async Task Scrub_WithAnEpochThatNeverArrives_RetriesAndThenGivesUp()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var shard = (await fixture.GetShardsAsync())[0];
        shard.Epoch += 100;

        var report = await fixture.ScrubListedAsync([shard]);

        report.Copies.Should().HaveCount(3).And.OnlyContain(copy => copy.Status == CopyStatus.Unchecked);
        fixture.Workers.All.Should().OnlyContain(worker => worker.CallCount == 23);
    }
}
