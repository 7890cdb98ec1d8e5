namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests scrubs whose list of shards is out of date.</summary>
public sealed class ScrubRaceTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task Scrub_ThatBeganBeforeAConfirmation_DoesNotUndoIt(bool wasMarked)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = fixture.Docs.Write(20)[0];
        fixture.Replication.Apply(new StateMachine.Copies.MarkCopies(3, wasMarked ? [1, 2] : [9]));
        var oldList = await fixture.GetShardsAsync();
        (await fixture.RunAsync("worker", "confirm", "3", "--yes", "--rate", "100000")).ExitCode.Should().Be(0);

        // To the driver, this is the same as a reading from before the repair.
        fixture.Workers[2].LoseVector(id);
        var report = await fixture.ScrubListedAsync(oldList);

        report.Clean.Should().BeFalse();
        report.Copies.Should().NotContain(copy => copy.Marked, "the driver knows when a scrub began");
        (await fixture.GetCopiesAsync()).Should().NotContain(copy => copy.Marked);
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("differ");
        await fixture.ScrubAsync();
        (await fixture.GetCopiesAsync()).Should().ContainSingle(copy => copy.Marked, "a later scrub counts");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Scrub_OfACollectionThatIsDeletedMeanwhile_SkipsIt(bool isCreatedAgain)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var oldList = await fixture.GetShardsAsync();
        await fixture.Client.DeleteCollectionAsync(new() { Name = "docs" });
        await fixture.Workers.CreateCollectionAsync(isCreatedAgain ? "docs" : "other");

        var report = await fixture.ScrubListedAsync(oldList);

        (report.Clean, report.Shards, report.SkippedShards).Should().Be((true, 0, 2));
    }
}
