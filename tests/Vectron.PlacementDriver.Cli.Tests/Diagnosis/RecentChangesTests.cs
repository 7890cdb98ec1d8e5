using System.Text.Json;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary><c>doctor --probe</c> shows the changes of the last hour, and says what it may have missed.</summary>
public sealed class RecentChangesTests
{
    private const long MinuteMs = 60_000;
    private const long NowUnixMs = 1_000 * MinuteMs;

    [Fact]
    public async Task Probe_ShowsChangesAfterTheFirstParagraph_AndKeepsItsExitCode()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("settings", "set", "route_grace_ms=7000");
        await fixture.RunAsync("collections", "delete", "docs", "--yes");

        var run = await fixture.RunAsync("doctor", "--probe");
        var json = JsonElement.Parse((await fixture.RunAsync("doctor", "--probe", "-o", "json")).Output);

        run.ExitCode.Should().Be(0, run.ToString());
        var lines = run.Output.Split('\n').Skip(1).SkipWhile(line => line.StartsWith(' ')).ToArray();
        lines[0].Should().Match("change  * by anonymous at 127.0.0.1*: collection 'docs' was deleted*");
        lines[1].Should().Match("change  * by *: route_grace_ms was changed from * to 7000 (*shards_per_collection=2)");
        json.GetProperty("changes").GetProperty("entries").EnumerateArray()
            .Select(change => change.GetProperty("kind").GetString())
            .Should().Equal("collection-deleted", "setting-changed", "collection-created", "setting-changed");
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("was deleted");
    }

    [Fact]
    public void ChangesOfOneKind_ShareALine_NewestFirst()
    {
        var history = CreateHistory((61, "old", 1), (50, "a", 1), (40, "b", 2), (30, "", 3), (20, "b", 2), (9, "a", 3));

        Describe(history).Should().Equal("9 m ago: a of 3 (also worker 1)", "20 m ago: b of 2 (2 times)");
    }

    [Fact]
    public void ManyKinds_TakeFiveLines_AndTheRestAreNamed()
    {
        var history = CreateHistory((9, "a", 1), (8, "b", 1), (7, "c", 1), (6, "d", 1), (5, "e", 1), (4, "f", 1));

        Describe(history).Should().HaveCount(5).And.EndWith(["7 m ago: c of 1", "earlier: b, a, which -o json lists"]);
    }

    [Fact]
    public void QuietHour_IsReportedOnlyIfTheHistoryCoversIt()
    {
        var history = CreateHistory();
        Describe(history).Should().Equal("none in the last hour");

        history.OldestUnixMs = NowUnixMs - (10 * MinuteMs);
        Describe(history).Should().Equal("none seen; the history begins 10 m ago");

        history.ChangeKindsKnown = false;
        Describe(history).Should().ContainSingle().Which.Should().Match("none seen; some may be missing*history'");
    }

    [Fact]
    public void TruncatedLists_CoverOnlyTheirOwnTime()
    {
        var history = CreateHistory((20, "a", 1));
        history.More = true;
        var settings = new GetSettingsHistoryResponse
        {
            Full = true,
            Revisions = { new SettingsRevision { UnixMs = NowUnixMs - (5 * MinuteMs) } },
        };

        RecentChanges.Of(history, new(), NowUnixMs).Gap.Should().Be("the history begins 20 m ago");
        RecentChanges.Of(history, settings, NowUnixMs).Gap.Should().Be("the history begins 5 m ago");
    }

    [Theory]
    [InlineData("degraded", 1, 100)]
    [InlineData("degraded", 0, 900)]
    [InlineData("unavailable", 1, 900)]
    public void Ages_FollowTheLocalClock_OnlyIfTheClustersStandsStill(string verdict, int healthyWorkers, long expected)
    {
        var status = new GetClusterStatusResponse
        {
            ClockUnixMs = 100,
            Health = new() { Status = verdict },
            Counts = new() { HealthyWorkers = healthyWorkers },
        };

        RecentChanges.GetNowUnixMs(status, localUnixMs: 900).Should().Be(expected);
    }

    private static string[] Describe(GetHistoryResponse history) =>
        RecentChanges.Of(history, new(), NowUnixMs).Describe();

    private static GetHistoryResponse CreateHistory(params (int MinutesAgo, string Kind, ulong WorkerId)[] entries)
    {
        var history = new GetHistoryResponse { ChangeKindsKnown = true, OldestUnixMs = 1 };
        history.Entries.AddRange(entries.Select(entry => new HistoryEntry
        {
            UnixMs = NowUnixMs - (entry.MinutesAgo * MinuteMs),
            ChangeKind = entry.Kind,
            WorkerId = entry.WorkerId,
            Text = $"{entry.Kind} of {entry.WorkerId}",
        }));
        return history;
    }
}
