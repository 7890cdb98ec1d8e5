using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>What the probe has seen precedes the findings of a real node about its silent workers.</summary>
[Trait("Category", "Long")]
public sealed class ProbeAdviceTests : IAsyncLifetime
{
    private LiveWorkersFixture fixture = null!;

    public async Task InitializeAsync() => fixture = await LiveWorkersFixture.StartInProcessAsync();

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    [Theory]
    [InlineData(1, "worker 1 answers reads, so it runs*check its proxy*Do not restart it*worker 1 at * is silent*")]
    [InlineData(3, "workers 1, 2, 3 answer reads, so they run*check their proxies*Do not restart them*all 3 workers *")]
    public async Task SilentWorkersThatAnswerReads_AreNotToldToStart(int count, string entry)
    {
        await using var first = await FakeWorker.StartAsync(_ => FakeWorker.NotFound);
        await using var second = await FakeWorker.StartAsync(_ => FakeWorker.NotFound);
        await using var third = await FakeWorker.StartAsync(_ => FakeWorker.NotFound);
        string[] addresses = [first.Address, second.Address, third.Address];
        await SilenceAsync(addresses[..count]);

        // Retry, because on a busy machine a sound worker's reads may be slow.
        var run = await Eventually.ResultAsync(
            () => fixture.RunAsync("doctor", "--probe"),
            run => !run.Output.Contains("processor and network", StringComparison.Ordinal));

        (await fixture.RunAsync("doctor")).Output.Should().Contain("stopped, start");
        run.ExitCode.Should().Be(7);
        run.Output.Should().Match($"error   {entry}").And.NotContainAny("stopped, start", "disk-lost")
            .And.MatchRegex($"reach the driver +failed\\s+no heartbeats from {count} of 3 workers")
            .And.MatchRegex("answer reads +ok");
    }

    [Theory]
    [InlineData("--output=table")]
    [InlineData("--output=json")]
    [InlineData("--verbose")]
    public async Task FrozenWorker_IsNamedFirst_AndOverrulesTheWarningAgainstItsRestart(string option)
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await SilenceAsync([$"{frozen.LocalEndpoint}"]);

        // Retry, because on a busy machine the sound workers may be too late as well.
        var run = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync("doctor", "--probe", option, "--timeout", "1s", "-a", fixture.Address),
            run => run.Output.Contains("may hang", StringComparison.Ordinal));

        run.Output.Should().Match("*worker 1 at * may hang*Otherwise restart it*warns against a restart*is silent*");
        if (option == "--output=table")
        {
            run.Output.Should().NotContainAny("not restart", "restart none", "check its proxy");
        }
    }

    [Fact]
    public async Task HungAndRunningWorkersAmongSilentOnes_GetFindingsOfTheirOwn_AndTheDriversStay()
    {
        await SilenceAsync(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);
        var health = (await fixture.Client.Admin.GetClusterStatusAsync()).Value.Health;
        var before = health.Clone();
        var read = new ProbeRead(new WorkerView { WorkerId = 2 }, new ShardView());
        var result = new ProbeResult(3, [new ProbeFailure(read, ProbeProblem.Hang, Detail: "")]) { AnsweringIds = [3] };

        var own = ProbeFindings.Of(result, health.Findings);

        health.Should().Be(before);
        own.Select(finding => (finding.Check, finding.WorkerIds.Single()))
            .Should().Equal(("probe-read", 2UL), ("probe-running", 3UL));
        own[0].Advice.Should().EndWith("even where it warns against a restart");
        own[1].Problem.Should().Be("worker 3 answers reads, so it runs");
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public async Task SilentWorkers_MayBeRestarted_OnlyIfAllLeaveReadsUnanswered(int count, bool mayRestart)
    {
        await SilenceAsync(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);
        var health = (await fixture.Client.Admin.GetClusterStatusAsync()).Value.Health;
        var picture = await fixture.Client.GetPictureAsync(new WatchRequest(), call: null);
        var failures = picture.Workers.Values.Take(count).Select(worker =>
            new ProbeFailure(new ProbeRead(worker, new ShardView()), ProbeProblem.NoAnswer, Detail: ""));

        health.Findings.AddRange(ProbeFindings.Of(new ProbeResult(3, [.. failures]), health.Findings));

        var entry = HealthSummary.Of(health)[0];
        var text = string.Join('\n', entry.Notes.Concat(entry.Effects).Prepend(entry.Cause.Problem));
        text.Contains("may be frozen", StringComparison.Ordinal).Should().Be(mayRestart);
        var warns = text.Contains("not restart", StringComparison.Ordinal)
            || text.Contains("restart none", StringComparison.Ordinal);
        warns.Should().Be(!mayRestart, text);
    }

    // The first workers move to the addresses, and send no more heartbeats.
    private async Task SilenceAsync(string[] addresses)
    {
        foreach (var (worker, address) in fixture.Workers.All.Zip(addresses))
        {
            await worker.StopSilentlyAsync();
            var raftAddress = fixture.Replication.Current.Workers[worker.Id].RaftAddress;
            await fixture.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = address, RaftAddress = raftAddress });
        }

        SetSilenceLimit(1_000);
        await Eventually.ResultAsync(
            async () =>
            {
                await fixture.Workers.SendHeartbeatsAsync();
                return fixture.Replication.Current.Workers.Values;
            },
            workers => workers.All(worker => worker.Healthy == ((int)worker.Id > addresses.Length)));

        // On a slow machine the other workers may time out too. The final heartbeats make them healthy again.
        SetSilenceLimit(300_000);
        await fixture.Workers.SendHeartbeatsAsync();
    }

    private void SetSilenceLimit(long milliseconds) => fixture.Replication
        .Apply(new UpdateSettings([new SettingValue("unhealthy_after_ms", milliseconds)])).IsAccepted.Should().BeTrue();
}
