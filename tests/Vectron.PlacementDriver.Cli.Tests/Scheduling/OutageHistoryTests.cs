using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>The history says who did what, and which tenants were out for how long.</summary>
public sealed class OutageHistoryTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task AfterTwoFailuresAndALargeDrain_HistoryHasTheTenants_TheLengths_AndAnEarlierDeletion()
    {
        var scenario = OutageScenario.Instance;
        await using var server = await ServeAsync(scenario.State);

        var outages = JsonElement.Parse(await RunAsync(server, "history", "--subject", "outage", "-o", "json"));
        outages.GetProperty("entries").EnumerateArray()
            .SelectMany(entry => entry.GetProperty("outages").EnumerateArray())
            .Select(outage => outage.GetProperty("collection").GetString()).Distinct()
            .Should().BeEquivalentTo(scenario.AffectedTenants);
        (await RunAsync(server, "history", "--collection", scenario.FirstTenant, "--subject", "outage")).Should()
            .Contain($"the outage of collection '{scenario.FirstTenant}' ended after {OutageScenario.FirstLength}; "
                + $"it involved workers {scenario.FirstWorkers[0]} and {scenario.FirstWorkers[1]}");
        (await RunAsync(server, "history", "--collection", scenario.SecondTenant, "--subject", "outage")).Should()
            .Contain($"ended after {OutageScenario.SecondLength}");
        (await RunAsync(server, "history", "--collection", scenario.SparedTenant, "--subject", "outage")).Should()
            .NotContain(scenario.SparedTenant);

        (await RunAsync(server, "history", "--by", "TOM")).Should()
            .Match("*operator/tom*collection 'gone' was deleted*kept history begins*are complete from revision*")
            .And.NotContain("anna");
        (await RunAsync(server, "history", "--subject", "settings")).Should().Contain("history_kept was changed");
        (await RunAsync(server, "history", "--worker", $"{scenario.DrainedWorker}", "--limit", "1")).Should()
            .Contain($"the drain of worker {scenario.DrainedWorker} is complete");
        (await RunAsync(server, "history", "--since", "2026-03-01T12:01", "--until", "2026-03-01 13:02:00+01:00"))
            .Should().Contain(scenario.FirstTenant).And.NotContainAny(scenario.SecondTenant, "deleted");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DuringAnOutage_StatusDoctorAndHistory_NameTheCollection()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.ReportLeaders();
        cluster.MarkUnhealthy(1, 2);
        cluster.Apply(new RecordOutage(OutageChange.MajorityLost, [new("docs", [1, 2])]));
        await using var server = await ServeAsync(cluster.Current with { ClockUnixMs = cluster.UnixMs + 61_000 });

        (await RunAsync(server, "status")).Should().Contain("(collection 'docs')");
        (await RunAsync(server, "doctor")).Should().Contain("(collection 'docs')");
        (await RunAsync(server, "history", "--collection", "docs")).Should()
            .Contain("Collection 'docs' has been out for 1 min 1 s, and still is.");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task OutageWithoutNames_IsSaidToBeMissing()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Apply(new RecordOutage(OutageChange.MajorityLost, [new("docs", [1, 2])]));
        cluster.Apply(new RecordOutage(OutageChange.Ended, [new("docs", [])]));
        await using var server = await ServeAsync(cluster.Current with { LastingHistory = HistoryLedger.Empty });

        (await RunAsync(server, "history", "--collection", "docs")).Should().Contain("because names were dropped");
        (await RunAsync(server, "history", "--subject", "outage")).Should().Contain(
            "the outage of 1 collection ended after at most 0 s; it involved 2 workers (the names were dropped");
    }

    [Theory]
    [InlineData("90m", "2026-03-01T10:30:00Z")]
    [InlineData("7d", "2026-02-22T12:00:00Z")]
    [InlineData("2026-02-01", "2026-02-01T00:00:00Z")]
    [InlineData("2026-02-01 03:04:05Z", "2026-02-01T03:04:05Z")]
    [InlineData("2026-02-01T03:04-05:00", "2026-02-01T08:04:00Z")]
    [InlineData("65535d", "1970-01-01T00:00:00.001Z")]
    [InlineData("5", null)]
    [InlineData("-2h", null)]
    [InlineData("d", null)]
    [InlineData("01/02/2026", null)]
    [InlineData("", null)]
    public void Time_IsAnAgeOrADate(string text, string? expected)
    {
        var time = expected is null ? (DateTimeOffset?)null : JsonElement.Parse($"\"{expected}\"").GetDateTimeOffset();

        TimeOption.Parse(text, OutageScenario.Start).Should().Be(time?.ToUnixTimeMilliseconds());
    }

    [Theory]
    [InlineData("2026-02-01", "2026-02-01T23:59:59.999Z")]
    [InlineData("2026-02-01 03:04", "2026-02-01T03:04:59.999Z")]
    [InlineData("2026-02-01T03:04:05Z", "2026-02-01T03:04:05.999Z")]
    [InlineData("2026-02-01T03:04:05.5Z", "2026-02-01T03:04:05.500Z")]
    public void Until_IncludesTheDayMinuteOrSecondThatItNames(string text, string expected) =>
        TimeOption.Parse(text, OutageScenario.Start, isEnd: true)
            .Should().Be(JsonElement.Parse($"\"{expected}\"").GetDateTimeOffset().ToUnixTimeMilliseconds());

    private static Task<RunningServer> ServeAsync(PlacementSnapshot state)
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(state.ClockUnixMs));
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(state with { AppliedIndex = 0, Identity = new ClusterIdentity(1, new string('a', 32)) });
        return RunningServer.StartAsync(replication, time);
    }

    private static async Task<string> RunAsync(RunningServer server, params string[] arguments) =>
        (await InProcessCli.RunAsync([.. arguments, "--address", server.Grpc.Authority, "--timeout", "1m"])).Output;
}
