using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests the advice of <c>scrub</c> on workers that hold vectors, and follows it.</summary>
public sealed class RefillTests
{
    [Theory]
    [InlineData(false, "If they should exist, as always with inserts only, refill workers 2 and 3 from worker 1.")]
    [InlineData(true, "If they were deleted, refill worker 1 from worker 2.")]
    [Trait("Category", "Long")]
    public async Task StaleMark_EndsWithTheRefillThatMatchesTheSource(bool wasDeleted, string advice)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = fixture.Docs.Write(20)[0];
        if (wasDeleted)
        {
            await LetWorker1MissAsync(fixture, () => fixture.Docs.Delete(id));
        }
        else
        {
            fixture.Workers[1].LoseVector(id);
            fixture.Workers[2].LoseVector(id);
        }

        (await fixture.ScrubAsync()).Should().Be((7, "1:stale"));
        (await ReadAdviceAsync(fixture, "docs")).Should().Contain(advice);
        (await fixture.RunAsync("doctor", "-o", "json")).Output.Should().Contain("refill nothing yet");

        await RefillAndConfirmAsync(fixture, donorId: wasDeleted ? 2 : 1, targetIds: wasDeleted ? [1] : [2, 3]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task MissedUpdate_EndsWithARefillOfTheOutvotedCopy()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var id = fixture.Docs.Write(20)[0];
        await LetWorker1MissAsync(fixture, () => fixture.Docs.Update(id));

        (await ReadAdviceAsync(fixture, "docs")).Should()
            .ContainAll($"outvote values of worker 1, such as '{id}'", "Refill worker 1 from worker 2.")
            .And.NotContainAny("should exist", "from worker 1");

        await RefillAndConfirmAsync(fixture, donorId: 2, targetIds: [1]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task MissedDeletes_ThatEmptiedTheShard_AreNotSpreadWithoutAWarning()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var ids = fixture.Docs.Write(4);
        await LetWorker1MissAsync(fixture, () => fixture.Docs.Delete(ids));

        (await ReadAdviceAsync(fixture, "docs")).Should()
            .ContainAll("Before a refill from worker 1, check the ids", "that refill would bring them back")
            .And.NotContain("efill worker 1 from");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_OfOneOfTwoCollections_LeavesTheChoiceOfTheDonorToAScrubOfAll()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var other = await fixture.Workers.CreateCollectionAsync("other");
        fixture.Workers[0].LoseVector(other.Write(40)[^1]);
        fixture.Workers[2].LoseVector(fixture.Docs.Write(20)[0]);

        (await ReadAdviceAsync(fixture, "docs")).Should().Contain("Find a donor for worker 3 first")
            .And.NotContain("Refill worker");
        (await ReadAdviceAsync(fixture, "--all")).Should().Contain("Refill workers 1 and 3 from worker 2.")
            .And.NotContain("empty copies");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_WhenTheTargetHasTheOnlyCopyOfAnotherShard_NamesNoDonor()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("replication_factor", 1)]));
        await fixture.Workers.CreateCollectionAsync("single");
        var targetId = fixture.Replication.Current.Shards[3].Replicas.Single();
        fixture.Workers[(int)targetId - 1].LoseVector(fixture.Docs.Write(20)[0]);

        (await ReadAdviceAsync(fixture, "--all")).Should()
            .Contain($"no donor is right in every shard of worker {targetId}").And.NotContain("Refill worker");
    }

    [Fact]
    public async Task Advice_WithoutTheListOfTheTargetsShards_NamesNoDonor()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Workers[2].LoseVector(fixture.Docs.Write(20)[0]);

        var report = await fixture.ScrubListedAsync(await fixture.GetShardsAsync());

        RefillAdvice.Describe(report).Should().ContainMatch("Find a donor for worker 3 first*");
    }

    private static async Task<string> ReadAdviceAsync(LiveWorkersFixture fixture, string scope) =>
        (await fixture.RunAsync("scrub", scope, "--rate", "100000")).Output;

    private static Task LetWorker1MissAsync(LiveWorkersFixture fixture, Action change) =>
        fixture.Workers[0].RunCutOffAsync(() =>
        {
            change();
            fixture.Docs.Delete(fixture.Docs.Write(LiveWorkersFixture.WritesToForceCompaction));
        });

    private static async Task RefillAndConfirmAsync(LiveWorkersFixture fixture, int donorId, int[] targetIds)
    {
        var donor = fixture.Workers[donorId - 1];
        foreach (var target in targetIds.Select(id => fixture.Workers[id - 1]))
        {
            await fixture.Workers.SendHeartbeatsAsync();
            await donor.StopAsync();
            await target.StopAsync();
            target.CopyStoreFrom(donor);
            await donor.StartAsync();
            await target.StartAsync();
        }

        await Eventually.ResultAsync(() => fixture.ScrubAsync(), result => result == (0, ""));
        foreach (var worker in fixture.Workers.All)
        {
            var confirmation = await fixture.RunAsync("worker", "confirm", $"{worker.Id}", "--yes", "--rate", "100000");
            confirmation.ExitCode.Should().Be(0, confirmation.ToString());
            worker.GetVectorIds("docs").Should().BeEquivalentTo(fixture.Docs.VectorIds);
        }

        await Eventually.ResultAsync(fixture.GetRoutedWorkerIdsAsync, ids => ids.Length == 3);
    }
}
