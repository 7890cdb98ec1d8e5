using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>
/// Tests the text output, JSON output and exit codes of the operator's commands. <see cref="ExitCode"/> explains each
/// exit code.
/// </summary>
[Collection(SharedCluster.Name)]
public sealed class OperationsCommandTests(ClusterFixture cluster)
{
    [Theory]
    [InlineData(0, "No shard would lose its quorum.", "1")]
    [InlineData(7, "Do not stop them together", "1", "2", "3")]
    [InlineData(7, "Do not stop them together", "--zone", "zone-1", "2")]
    [InlineData(4, "worker '9' not found", "9")]
    [InlineData(4, "no worker is in zone 'moon'", "--zone", "moon")]
    [InlineData(2, "specify the workers by their ids, or with --zone")]
    public async Task CanStop_ReportsTheResultInTheOutputAndTheExitCode(int expectedExitCode, string expectedText, params string[] arguments)
    {
        var run = await cluster.RunAsync(["can-stop", .. arguments]);

        run.ExitCode.Should().Be(expectedExitCode, run.ToString());
        run.ToString().Should().Contain(expectedText);
    }

    [Theory]
    [InlineData("--drain", "were draining")]
    [InlineData("--down", "were down")]
    public async Task Plan_WithAnAssumption_DoesNotClaimThatItHappened(string option, string assumption)
    {
        var run = await cluster.RunAsync("plan", option, "1");

        run.Output.Should().StartWith($"Nothing was changed. If worker 1 {assumption}, the plan would be:")
            .And.NotContainAny("is draining", "is dead", "about to start");
    }

    [Fact]
    public async Task Explain_OfAShard_DescribesTheShardAndItsReplicas()
    {
        var run = await cluster.RunAsync("explain", "1");
        var json = await cluster.RunAsync("explain", "1", "--worker", "1", "-o", "json");
        var unknown = await cluster.RunAsync("explain", "999");

        run.Output.Should().StartWith("Shard 1 of collection 'docs' is at epoch ").And.Contain("(leader, zone zone-1) is live.");
        using var document = JsonDocument.Parse(json.Output);
        document.RootElement.GetProperty("sentences").GetArrayLength().Should().BeGreaterThan(3);
        document.RootElement.GetProperty("answer").GetProperty("revision").GetInt64().Should().BePositive();
        (unknown.ExitCode, unknown.Errors.Trim()).Should().Be((4, "vectron-pd: shard 999 not found"));
    }

    [Fact]
    public async Task PlacementSet_WithOneRule_LeavesTheOtherRulesUnchanged()
    {
        var before = await cluster.RunAsync("placement", "show", "docs", "-o", "json");
        var dryRun = await cluster.RunAsync("placement", "set", "docs", "--avoid-zone", "moon", "--dry-run");
        var unchanged = await cluster.RunAsync("placement", "show", "docs", "-o", "json");
        var changed = await cluster.RunAsync("placement", "set", "docs", "--avoid-zone", "moon");
        var repeated = await cluster.RunAsync("placement", "set", "docs", "--avoid-zone", "moon");
        var withoutRules = await cluster.RunAsync("placement", "set", "docs");
        var cleared = await cluster.RunAsync("placement", "set", "docs", "--clear", "Avoid-Zone", "-o", "JSON");

        using var rules = JsonDocument.Parse(before.Output);
        var replicationFactor = rules.RootElement.GetProperty("replicationFactor").GetInt32();
        dryRun.Output.Should().StartWith(
            $"docs: nothing was changed; the rules would be\nreplication factor     {replicationFactor}\nrequired capabilities  none\n"
            + "allowed zones          any\nforbidden zones        moon\npool                   default\n"
            + "forbidden zones: none -> moon\nwarning: ");
        unchanged.Output.Should().Be(before.Output);
        (changed.ExitCode, changed.Output.Split('\n')[0]).Should().Be((0, "docs: changed; to see the moves, run 'vectron-pd moves'"));
        repeated.Output.Should().StartWith("docs: nothing was changed: it already has these rules");
        withoutRules.ExitCode.Should().Be(0);
        withoutRules.Output.Should().StartWith("docs: nothing was changed, because no rule was given").And.Contain("moon");
        cleared.Output.Should().ContainAll("\"from\": \"moon\"", "\"to\": \"none\"");
        (await cluster.RunAsync("placement", "show", "docs", "-o", "json")).Output.Should().Be(before.Output);
    }

    [Theory]
    [InlineData(4, "not found", "show", "nothing")]
    [InlineData(4, "not found", "set", "nothing", "--avoid-zone", "moon")]
    [InlineData(2, "replication_factor", "set", "docs", "--replication-factor", "99")]
    [InlineData(2, "--clear", "set", "docs", "--clear", "everything")]
    public async Task PlacementCommand_InvalidRequest_FailsWithTheReason(int expectedExitCode, string expectedText, params string[] arguments)
    {
        var run = await cluster.RunAsync(["placement", .. arguments]);

        run.ExitCode.Should().Be(expectedExitCode, run.ToString());
        run.ToString().Should().Contain(expectedText);
    }

    [Fact]
    public async Task Plan_OfASimulatedDrain_ShowsItsMovesAndCannotBeApplied()
    {
        var run = await cluster.RunAsync("plan", "--drain", "1", "-o", "json");
        var apply = await cluster.RunAsync("plan", "apply", new string('0', 64));

        using var plan = JsonDocument.Parse(run.Output);
        plan.RootElement.GetProperty("hash").GetString().Should().BeEmpty();
        plan.RootElement.GetProperty("moves").EnumerateArray().Select(move => move.GetProperty("kind").GetString())
            .Should().NotBeEmpty().And.OnlyContain(kind => kind == "drain");
        apply.ExitCode.Should().Be(5);
        apply.Errors.Should().Contain("the state has changed");
    }

    [Fact]
    public async Task Scheduling_PausedAndResumed_ShowsTheCurrentStatus()
    {
        (await cluster.RunAsync("scheduling", "pause", "merge", "--reason", "night shift")).Output.Trim().Should().Be("merge is paused");
        (await cluster.RunAsync("scheduling")).Output.Should().StartWith("merge has been paused since ").And.Contain(": night shift");
        (await cluster.RunAsync("scheduling", "resume", "merge")).ExitCode.Should().Be(0);
        (await cluster.RunAsync("scheduling")).Output.Trim().Should().Be("Nothing is paused and the cluster is not frozen.");
        (await cluster.RunAsync("freeze", "leave")).ToString().Should().Contain("exit code 5").And.Contain("the cluster is not frozen");
        (await cluster.RunAsync("history", "--subject", "scheduling", "--limit", "2")).Output.Should().Contain("merge is resumed");
    }

    [Fact]
    public async Task Moves_OfAnIdleCluster_ReportsNoneInProgress() =>
        (await cluster.RunAsync("moves", "-o", "json")).Output.Should().Contain("\"onTheirWay\": 0");

    [Theory]
    [InlineData(4, "worker '9' not found", "drain", "9")]
    [InlineData(4, "worker '9' not found", "undrain", "9")]
    [InlineData(4, "worker '9' not found", "remove", "9")]
    [InlineData(4, "worker '9' not found", "maintenance", "9", "5m")]
    [InlineData(2, "'soon' must be a time like", "maintenance", "1", "soon")]
    [InlineData(9, "This retires worker 1 permanently", "disk-lost", "1")]
    [InlineData(9, "sent a heartbeat", "disk-lost", "1")]
    [InlineData(5, "still holds", "remove", "1")]
    public async Task WorkerCommand_InvalidRequest_FailsWithTheReason(int expectedExitCode, string expectedText, params string[] arguments)
    {
        var run = await cluster.RunAsync(["worker", .. arguments]);

        run.ExitCode.Should().Be(expectedExitCode, run.ToString());
        run.Errors.Should().Contain(expectedText);
    }

    [Theory]
    [InlineData(4, "worker '9' not found", "worker", "drain", "9")]
    [InlineData(4, "worker '9' not found", "worker", "undrain", "9")]
    [InlineData(4, "worker '9' not found", "worker", "disk-lost", "9")]
    [InlineData(2, "'x' is not a worker's id", "worker", "drain", "x")]
    [InlineData(2, "'soon' must be a time like", "worker", "maintenance", "1", "soon")]
    [InlineData(2, "7 days", "worker", "maintenance", "1", "200h")]
    [InlineData(5, "still holds", "worker", "remove", "1")]
    [InlineData(5, "already exists", "collections", "create", "docs", "--dimension", "4")]
    [InlineData(2, "dimension", "collections", "create", "new", "--dimension", "0")]
    [InlineData(4, "not found", "collections", "delete", "nothing")]
    [InlineData(5, "the state has changed", "plan", "apply", "0000000000000000000000000000000000000000000000000000000000000000")]
    [InlineData(2, "64 lower-case hexadecimal digits that a plan shows", "plan", "apply", "0123")]
    [InlineData(2, "kind 'sleep' must be one of", "scheduling", "pause", "sleep")]
    [InlineData(5, "the cluster is not frozen", "freeze", "leave", "--force")]
    [InlineData(2, "replication_factor", "placement", "set", "docs", "--replication-factor", "99")]
    [InlineData(4, "node 9 is not a member", "members", "remove", "9")]
    [InlineData(2, "not a wildcard", "members", "add", "4", "0.0.0.0:7001")]
    [InlineData(2, "32 hexadecimal digits", "members", "readmit", "3", "x")]
    public async Task DryRun_OfARefusedChange_FailsLikeTheRealCommand(int expectedExitCode, string expectedText, params string[] arguments)
    {
        var dryRun = await cluster.RunAsync([.. arguments, "--dry-run"]);

        dryRun.ExitCode.Should().Be(expectedExitCode, dryRun.ToString());
        dryRun.Errors.Should().Contain(expectedText);
    }

    [Fact]
    public async Task DryRun_OfRemovingTheLeader_IsRefused()
    {
        var members = await cluster.RunAsync("members", "-o", "json");
        using var json = JsonDocument.Parse(members.Output);

        var dryRun = await cluster.RunAsync("members", "remove", $"{json.RootElement.GetProperty("leaderNodeId").GetUInt64()}", "--dry-run");

        dryRun.ExitCode.Should().Be(5, dryRun.ToString());
        dryRun.Errors.Should().Contain("is the leader: transfer leadership first");
    }

    [Fact]
    public async Task WorkerMaintenance_StartedAndEnded_ConfirmsEachChange()
    {
        (await cluster.RunAsync("worker", "maintenance", "1", "15m")).Output.Should().StartWith("worker 1 is in maintenance until ");
        (await cluster.RunAsync("worker", "maintenance", "1", "0")).Output.Trim().Should().Be("worker 1 is no longer in maintenance");
    }
}
