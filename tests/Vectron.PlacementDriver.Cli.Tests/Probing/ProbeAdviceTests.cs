using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>What the probe has seen corrects the advice of a real node about its silent workers.</summary>
[Trait("Category", "Long")]
public sealed class ProbeAdviceTests : IAsyncLifetime
{
    private LiveWorkersFixture fixture = null!;

    public async Task InitializeAsync() => fixture = await LiveWorkersFixture.StartInProcessAsync();

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    [Theory]
    [InlineData(1, "worker 1 at * is silent*It answers reads, so it runs*check its proxy*Do not restart it*")]
    [InlineData(3, "all 3 workers *They answer reads, so they run*check their proxies*Do not restart them*")]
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
    public async Task FrozenWorker_IsNamedFirst_AndNoEntryForbidsItsRestart(string option)
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await SilenceAsync([$"{frozen.LocalEndpoint}"]);

        // Retry, because on a busy machine the sound workers may be too late as well.
        var run = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync("doctor", "--probe", option, "--timeout", "1s", "-a", fixture.Address),
            run => run.Output.Contains("may hang", StringComparison.Ordinal));

        run.Output.Should().Match("*worker 1 at * may hang*Otherwise restart it*is silent*")
            .And.NotContainAny("not restart", "restart none", "check its proxy");
    }

    [Fact]
    public async Task HungWorkerAmongOtherSilentOnes_IsExceptedFromTheirAdvice()
    {
        await SilenceAsync(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);
        var findings = (await fixture.Client.Admin.GetClusterStatusAsync()).Value.Health.Findings;
        var read = new ProbeRead(new WorkerView { WorkerId = 2 }, new ShardView());
        var result = new ProbeResult(3, [new ProbeFailure(read, ProbeProblem.Hang, Detail: "")]) { AnsweringIds = [3] };

        ProbeAdvice.Adapt(findings, result);

        var group = findings.Single(finding => finding.Is(Checks.CommonCause));
        group.Problem.Should().EndWith("worker 3 answers reads, so it runs");
        string[] texts = [group.Advice, group.NextStep, group.Summary.Essential];
        texts.Should().AllSatisfy(text => text.Should().StartWith("apart from worker 2, which may hang: "));
        findings.Where(finding => finding.Is(Checks.WorkerDown)).Select(finding => finding.Advice).Should()
            .SatisfyRespectively(
                advice => advice.Should().StartWith("if it runs"),
                advice => advice.Should().StartWith("read its log"),
                advice => advice.Should().StartWith("check its proxy"));
    }

    [Fact]
    public async Task SilentWorkersThatAllLeaveReadsUnanswered_MayBeRestarted()
    {
        await SilenceAsync(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);
        var findings = (await fixture.Client.Admin.GetClusterStatusAsync()).Value.Health.Findings;
        var picture = await fixture.Client.GetPictureAsync(new WatchRequest(), call: null);
        var failures = picture.Workers.Values.Select(worker =>
            new ProbeFailure(new ProbeRead(worker, new ShardView()), ProbeProblem.NoAnswer, Detail: ""));

        ProbeAdvice.Adapt(findings, new ProbeResult(3, [.. failures]));

        findings.Single(finding => finding.Is(Checks.CommonCause)).Advice
            .Should().Contain("may be frozen").And.NotContainAny("not restart", "restart none");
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
