using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Scripting;

/// <summary>With <c>--output json</c>, a script can tell every outcome by its fields.</summary>
public sealed class JsonResultTests : IAsyncLifetime
{
    private LiveWorkersFixture fixture = null!;

    public async Task InitializeAsync() => fixture = await LiveWorkersFixture.StartInProcessAsync();

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    [Theory]
    [InlineData("nonsense", 2, "wrong-usage")]
    [InlineData("collections create x", 2, "wrong-usage")]
    [InlineData("collections create x --dimension 0", 2, "wrong-usage")]
    [InlineData("freeze leave --wait --force", 2, "wrong-usage")]
    [InlineData("backup check /no/such/file", 2, "wrong-usage")]
    [InlineData("collections show x", 4, "not-found")]
    [InlineData("collections delete x --yes", 4, "not-found")]
    [InlineData("collections create docs --dimension 4", 5, "already-exists")]
    [InlineData("collections create docs --dimension 5 --if-not-exists", 5, "differs")]
    [InlineData("collections create docs --dimension 5 --if-not-exists --dry-run", 5, "differs")]
    [InlineData("collections create x --dimension 4 --use-zone moon --if-not-exists", 5, "refused")]
    [InlineData("collections delete docs", 9, "not-confirmed")]
    public async Task Failure_PrintsOneObjectWithACodeAndAMessage(string line, int exitCode, string code)
    {
        var result = await RunAsync(line, exitCode);

        ((string?)result["code"]).Should().Be(code);
        ((string?)result["message"]).Should().NotBeNullOrEmpty();
    }

    [Fact]
    public async Task Failure_WithAReportOfItsOwn_HasTheCodeInThatReport()
    {
        var empty = Directory.CreateTempSubdirectory("vectron-pd-empty-");

        var canStop = await RunAsync("can-stop 1 2", exitCode: 7);
        var list = await RunAsync($"backup list {empty.FullName}", exitCode: 4);

        empty.Delete();
        (((string?)canStop["code"], (string?)list["code"])).Should().Be(("check-failed", "not-found"));
        list["backups"]!.AsArray().Should().BeEmpty();
    }

    [Theory]
    [InlineData("status")]
    [InlineData("doctor")]
    [InlineData("worker drain 1")]
    public async Task Outage_PrintsOneObject(string line)
    {
        var run = await InProcessCli.RunAsync(
            [.. line.Split(' '), "-o", "json", "--timeout", "200ms", "--address", FakeDriverNode.GetUnusedAddress()]);

        (run.ExitCode, (string?)JsonNode.Parse(run.Output)!["code"]).Should().Be((3, "unreachable"));
    }

    [Fact]
    public async Task Failure_OfABackupToStandardOutput_LeavesThatStreamAlone()
    {
        var run = await InProcessCli.RunAsync("backup", "-", "-o", "json", "--timeout", "never");

        run.Output.Should().BeEmpty();
        run.Errors.Should().Contain("\"code\":\"wrong-usage\"");
    }

    [Theory]
    [InlineData("collections create new --dimension 4 --shards 2 --protect --if-not-exists", "collection", "\"new\"")]
    [InlineData("collections delete docs --if-exists --yes", "collection", "\"docs\"")]
    [InlineData("collections protect docs", "deleteProtected", "true")]
    [InlineData("placement set docs --avoid-zone moon", "avoidZones", "[\"moon\"]")]
    [InlineData("scheduling pause merge", "kinds", "[\"merge\"]")]
    [InlineData("worker drain 1 --yes", "workerId", "1")]
    [InlineData("settings set max_moves=7", "dryRun", "false")]
    public async Task Change_MadeTwice_SaysThatTheSecondChangedNothing(string line, string field, string value)
    {
        await RunAsync("scheduling pause drain");
        await fixture.Workers.AddAsync(1);

        var dryBefore = await RunAsync($"{line} --dry-run");
        var first = await RunAsync(line);
        var dryAfter = await RunAsync($"{line} --dry-run");
        var second = await RunAsync(line);
        var text = await fixture.RunAsync(line.Split(' '));

        (((bool?)first["changed"], (bool?)second["changed"])).Should().Be((true, false));
        (((bool?)dryBefore["wouldChange"], (bool?)dryAfter["wouldChange"])).Should().Be((true, false));
        first.AsObject().ContainsKey("wouldChange").Should().BeFalse();
        (first[field]!.ToJsonString(), second[field]!.ToJsonString()).Should().Be((value, value));
        second["code"].Should().BeNull();
        text.Output.Should().MatchRegex("nothing (was )?changed");
    }

    [Theory]
    [InlineData("rebalance", false)]
    [InlineData("placement set docs", false)]
    [InlineData("worker undrain 1", false)]
    [InlineData("repair docs", false)]
    [InlineData("scheduling resume all", false)]
    [InlineData("scheduling pause all", true)]
    [InlineData("access revoke somebody --force", true)]
    public async Task DryRun_SaysWhetherTheCommandWouldChangeAnything(string line, bool expected) =>
        ((bool?)(await RunAsync($"{line} --dry-run"))["wouldChange"]).Should().Be(expected);

    [Fact]
    public async Task DryRun_OfAScrub_WouldChangeOnlyWhileALossIsNotRecorded()
    {
        var lostId = fixture.Docs.Write(20)[0];
        var sound = await RunAsync("scrub docs --dry-run");
        fixture.Workers[0].LoseVector(lostId);
        var damaged = await RunAsync("scrub docs --dry-run", exitCode: 7);
        await RunAsync("scrub docs", exitCode: 7);
        var recorded = await RunAsync("scrub docs --dry-run", exitCode: 7);

        new[] { sound, damaged, recorded }.Select(run => (bool?)run["wouldChange"]).Should().Equal(false, true, false);
    }

    [Fact]
    public async Task Collections_HaveTheRulesThatShowHas()
    {
        await RunAsync("placement set docs --require gpu --use-zone a b --avoid-zone c --force");

        var listed = (await RunAsync("collections"))["collections"]![0]!;

        listed["useZones"]!.ToJsonString().Should().Be("[\"a\",\"b\"]");
        JsonNode.DeepEquals(listed, await RunAsync("collections show docs")).Should().BeTrue(listed.ToJsonString());
    }

    [Fact]
    public async Task Create_OfACollectionThatDiffers_NamesEachDifference()
    {
        var result = await RunAsync(
            "collections create docs --dimension 5 --distance dot --shards 3 --replication-factor 1 --require gpu "
                + "--use-zone b a --avoid-zone c --protect --if-not-exists",
            exitCode: 5);

        result["differences"]!.AsArray().Select(each => $"{each!["field"]} {each["actual"]} {each["asked"]}")
            .Should().Equal(
                "dimension 4 5",
                "distance cosine dot",
                "shards 2 3",
                "deleteProtected false true",
                "replicationFactor 3 1",
                "requiredCapabilities [] ['gpu']",
                "useZones [] ['a', 'b']",
                "avoidZones [] ['c']");
        ((string?)result["message"]).Should().StartWith("docs exists, but is not as asked: dimension is 4, not 5; ");
    }

    [Fact]
    public async Task Create_ByManyScriptsAtOnce_SucceedsForAll_AndChangesOnce()
    {
        const string Line = "collections create new --dimension 4 --require write --if-not-exists";

        var results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RunAsync(Line)));

        results.Select(result => (bool)result["changed"]!).Order().Should().Equal(false, false, false, true);
    }

    [Fact]
    public async Task KeyRanges_AreAlsoStrings()
    {
        var shards = (await RunAsync("shards"))["shards"]!.AsArray();

        ((string?)shards[0]!["keyRangeStartHex"]).Should().Be("0000000000000000");
        ((string?)shards[^1]!["keyRangeEndHex"]).Should().Be("ffffffffffffffff");
        ((ulong)shards[^1]!["keyRangeEnd"]!).Should().Be(ulong.MaxValue);
    }

    [Fact]
    public async Task Settings_AsTheyAreShown_CanBeSetAgainWithoutAChange()
    {
        var settings = (await RunAsync("settings get"))["settings"]!.AsArray();
        var assignments = string.Join(' ', settings.Select(setting => $"{setting!["name"]}={setting["value"]}"));

        ((bool?)(await RunAsync($"settings set {assignments}"))["changed"]).Should().BeFalse();
    }

    [Fact]
    public async Task Settings_SetToDefault_AreAsInANewCluster()
    {
        var before = fixture.Replication.Current.Settings;
        await RunAsync("settings set max_moves=7 suspect_after_ms=20s reserve_spare_worker=true");

        await RunAsync("settings set max_moves=default suspect_after_ms=default reserve_spare_worker=default");

        fixture.Replication.Current.Settings.Should().Be(before);
        (await RunAsync("settings set nonsense=default", exitCode: 2))["message"]!.ToString()
            .Should().Contain("'nonsense' does not exist");
    }

    [Fact]
    public async Task PauseAll_PausesEveryKind()
    {
        await RunAsync("scheduling pause repair");

        var result = await RunAsync("scheduling pause all");

        ((bool?)result["changed"]).Should().BeTrue();
        (await RunAsync("scheduling"))["pauses"]!.AsArray().Select(pause => (string?)pause!["kind"])
            .Should().BeEquivalentTo("repair", "drain", "rebalance", "leader-balance", "split", "merge");
        ((bool?)(await RunAsync("scheduling pause all"))["changed"]).Should().BeFalse();
    }

    private async Task<JsonNode> RunAsync(string line, int exitCode = 0)
    {
        var run = await fixture.RunAsync([.. line.Split(' '), "-o", "json"]);
        run.ExitCode.Should().Be(exitCode, run.ToString());

        // This fails unless the output is exactly one value.
        return JsonNode.Parse(run.Output)!;
    }
}
