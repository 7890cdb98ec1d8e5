using System.Text.Json;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Tests <c>scrub --all</c> and <c>--follow</c>, and where their results show.</summary>
public sealed class ScrubAllTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task ScrubAll_ChecksEachShardWithSeveralCopiesOnce_AndListsWhatIsMissing()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var other = await fixture.Workers.CreateCollectionAsync("other");
        await fixture.RunAsync("settings", "set", "replication_factor=1");
        await fixture.Workers.CreateCollectionAsync("single");
        var lostIds = other.Write(40)[..5];
        Array.ForEach(lostIds, fixture.Workers[1].LoseVector);

        var run = await fixture.RunAsync("scrub", "--all", "-o", "json", "--rate", "100000");

        using var json = JsonDocument.Parse(run.Output);
        var copies = json.RootElement.GetProperty("copies").EnumerateArray().ToArray();
        run.ExitCode.Should().Be(7);
        copies.Select(copy => copy.GetProperty("shardId").GetInt32()).Should().Equal(1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4);
        copies.SelectMany(copy => copy.GetProperty("missingIds").EnumerateArray()).Select(id => id.GetString()).Should().BeEquivalentTo(lostIds);
        json.RootElement.GetProperty("sampled").GetInt32().Should().Be(40);
        json.RootElement.GetProperty("note").GetString().Should().Contain("more may be missing");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Results_ShowInShardsWorkersAndCanStop_AndOnlyNewMarksEnterTheHistory()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var ids = fixture.Docs.Write(40);
        (await GetColumnAsync(fixture, "shards", "cleanScrubAgoMs")).Should().Equal("", "");
        var historyLength = fixture.Replication.Current.History.Count;

        (await fixture.ScrubAsync()).Should().Be((0, ""));

        (await GetColumnAsync(fixture, "shards", "cleanScrubAgoMs")).Should().HaveCount(2).And.NotContain("");
        fixture.Replication.Current.History.Entries.Should().HaveCount(historyLength);

        Array.ForEach(ids[..20], fixture.Workers[2].LoseVector);
        await fixture.ScrubListedAsync(await fixture.GetShardsAsync());
        await fixture.ScrubAsync();

        (await fixture.RunAsync("workers")).Output.Should().Contain("up, 2 unverified or incomplete copies");
        (await fixture.RunAsync("can-stop", "1")).Output.Should().Contain("2 shards (1, 2) would keep only one complete copy");
        (await fixture.RunAsync("can-stop", "3")).Output.Should().NotContain("only one complete copy");
        (await GetColumnAsync(fixture, "workers", "incompleteCopies")).Should().Equal("0", "0", "2");
        fixture.Replication.Current.History.Entries.Should().HaveCount(historyLength + 1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task TwoFollowers_OutliveTheDriverAndAWorker_AndMarkOnlyTheCopiesThatMissedWrites()
    {
        var driverTime = new SkippingClock();
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(time: driverTime);
        fixture.Docs.Write(200);
        await fixture.Workers.SendHeartbeatsAsync();
        await fixture.Workers[0].StopAsync();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [fixture.Address], CallTimeout = TimeSpan.FromSeconds(1) });
        using var stop = new CancellationTokenSource();
        var time = new HurriedClock();
        fixture.Replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "no leader"));

        Task[] followers = [.. Enumerable.Range(0, 2).Select(_ =>
            new ScrubFollower(client, new ScrubOptions(1, 100_000, Eventually.Limit, DryRun: false), new ScrubLog(asJson: false, time), time).RunAsync(null, stop.Token))];
        await Eventually.ResultAsync(() => Task.FromResult(time.LongPauses), pauses => pauses >= 2);
        fixture.Replication.FailWith(null);

        // The followers visit the other workers only until the driver notices the stop.
        await Eventually.TrueAsync(
            () => fixture.Workers[1].CallCount > 0 || NeededWorkers.Find(fixture.Replication.Current).Any());
        await fixture.Workers[0].StartAsync();
        await fixture.Workers[2].RunCutOffAsync(() => fixture.Docs.Write(400));

        // Skip the pause between two visits of a shard, in steps that keep the workers healthy.
        async Task<Protocol.Admin.V1.CopyDescription[]> PassTimeAsync()
        {
            driverTime.Skip(TimeSpan.FromSeconds(1));
            await fixture.ReportWritesAsync();
            return await fixture.GetCopiesAsync();
        }

        var copies = await Eventually.ResultAsync(PassTimeAsync, all => all.Count(copy => copy.Marked) >= 2);
        copies.Where(copy => copy.Marked).Select(copy => copy.WorkerId).Should().Equal(3, 3);
        followers.Should().NotContain(follower => follower.IsCompleted);
        await stop.CancelAsync();
        await FluentActions.Awaiting(() => Task.WhenAll(followers)).Should().ThrowAsync<OperationCanceledException>();
    }

    [Theory]
    [InlineData("scrub --all", 1_000)]
    [InlineData("scrub --all --follow", 200)]
    [InlineData("scrub --all --follow --rate 1000", 1_000)]
    public void Rate_IsLowerByDefaultWhenFollowing(string line, int rate) =>
        ScrubCommandLine.Read(new Session(CommandTree.Build().Parse(line), null!),
            follows: line.Contains("--follow", StringComparison.Ordinal)).Rate.Should().Be(rate);

    [Theory]
    [InlineData("scrub", "name a collection or add --all")]
    [InlineData("scrub --follow", "name a collection or add --all")]
    [InlineData("scrub docs --all", "not both")]
    public async Task Scrub_WithoutExactlyOneScope_IsAUsageError(string line, string message)
    {
        var run = await InProcessCli.RunAsync(line.Split(' '));

        (run.ExitCode, run.Errors.Contains(message, StringComparison.Ordinal)).Should().Be((2, true), run.ToString());
    }

    [Theory]
    [InlineData("docker-compose.yml")]
    [InlineData("docs/deploy/three-hosts.yml")]
    [InlineData("docs/deploy/kubernetes.yml")]
    [InlineData("src/Vectron.PlacementDriver.Server/Packaging/vectron-pd-scrub.service")]
    public void ShippedServices_RunAValidCommandLine(string path)
    {
        var lines = File.ReadLines(Path.Combine(Repository.Root, path))
            .Where(line => (line.Contains("command: [", StringComparison.Ordinal) || line.StartsWith("ExecStart=", StringComparison.Ordinal)) && line.Contains("--follow", StringComparison.Ordinal))
            .Select(line => line[line.IndexOf("scrub", StringComparison.Ordinal)..].Replace(", ", " ", StringComparison.Ordinal).TrimEnd(']'));

        lines.Should().ContainSingle().Which.Should().StartWith("scrub --all --follow");
        CommandTree.Build().Parse(lines.Single()).Errors.Should().BeEmpty();
    }

    private static async Task<string[]> GetColumnAsync(LiveWorkersFixture fixture, string command, string property)
    {
        using var json = JsonDocument.Parse((await fixture.RunAsync(command, "-o", "json")).Output);
        return [.. json.RootElement.GetProperty(command).EnumerateArray().Select(row => row.GetProperty(property).ToString())];
    }
}
