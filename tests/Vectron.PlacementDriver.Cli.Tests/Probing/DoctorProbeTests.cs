using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

public sealed class DoctorProbeTests
{
    [Fact]
    public async Task WithoutTheFlag_NoWorkerIsCalled_AndTheFlagIsOffered()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var run = await fixture.RunAsync("doctor");

        run.Output.TrimEnd().Should().EndWith("; --probe also asks the workers");
        (await fixture.RunAsync("doctor", "-o", "json")).Output.Should().NotContain("probe");
        fixture.Workers.All.Should().OnlyContain(worker => worker.CallCount == 0);
    }

    [Fact]
    public async Task SoundWorkers_GetOneReadForEachShard_AFewTimedOnes_AndNoSearch()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        foreach (var worker in fixture.Workers.All)
        {
            worker.CrashDuringSearch(_ => true);
        }

        await fixture.RunAsync("doctor", "--probe");
        var callCounts = fixture.Workers.All.Select(worker => worker.CallCount).ToArray();
        var run = await ProbeUntilEvenAsync(fixture);

        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.Should().StartWith("Reads work from here, which proves little unless this is a gateway's host.")
            .And.Contain("; asked 3 workers");
        run.Output.TrimEnd().Should().MatchRegex("gateways, their proxies, writes and searches +not checked$");
        fixture.Workers.All.Should().OnlyContain(worker => worker.IsRunning);
        callCounts.Should().OnlyContain(count => count >= 2 + 2 && count <= 2 + 10);
    }

    [Fact]
    public async Task SoundCluster_HasFiveStepsOk_InAtMost110MoreWords()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();

        var plain = await fixture.RunAsync("doctor");
        var probed = await ProbeUntilEvenAsync(fixture);
        var json = await ProbeUntilEvenAsync(fixture, "-o", "json");

        (CountWords(probed) - CountWords(plain)).Should().BeInRange(30, 110);
        json.Output.Should().NotContain("Reads work");
        json.GetPath().Should().Equal(
            "nodes ok", "leader ok", "heartbeats ok", "shards ok", "reads ok", "gateways not checked");

        static int CountWords(CliRun run) =>
            run.Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries).Length;
    }

    [Fact]
    public async Task ProblemBesideWorkingReads_ComesFirst()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("settings", "set", "replication_factor=5");

        var run = await ProbeUntilEvenAsync(fixture);

        run.Output.Should().StartWith("error").And.MatchRegex("answer reads +ok").And.NotContain("Reads work");
    }

    [Fact]
    public async Task AddressThatFailsBesideOneThatAnswers_IsListed_AndChangesNoExitCode()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await using var other = await FakeDriverNode.StartFailingAsync(StatusCode.Unimplemented, "no such service");

        // On a busy machine, a first call can take longer than the command waits for one address.
        await Retry.UntilPassedAsync(async () =>
        {
            var run = await InProcessCli.RunAsync(
                "doctor", "--probe", "-o", "json", "-a", $"{fixture.Address},{other.Address}");

            run.ExitCode.Should().Be(0, run.ToString());
            run.GetPath()[0].Should().Be($"nodes failed: {other.Address}: refused (Unimplemented: no such service)");
        });
    }

    [Fact]
    public async Task NodeThatGivesNoRoutes_StillGetsTheTable_AndExitsWith3()
    {
        var status = PathSamples.CreateStatus();
        await using var node = await FakeDriverNode.StartAsync(
            (_, _) => Task.FromResult<IMessage>(status),
            (_, _) => throw new RpcException(new Status(StatusCode.Unavailable, "stalled")));

        // On a busy machine, the time may pass before the status arrives.
        await Retry.UntilPassedAsync(async () =>
        {
            var run = await InProcessCli.RunAsync(
                "doctor", "--probe", "-o", "json", "--timeout", "500ms", "-a", node.Address);

            run.ExitCode.Should().Be(3);
            run.Output.Should().Contain("they gave their status, but not the routes");
            run.GetPath().Should().Contain("reads not checked");
        });
    }

    [Fact]
    public async Task WithoutRoutes_SaysThatNoWorkerWasAsked()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" });

        (await fixture.RunAsync("doctor", "--probe")).Output.Should().Contain("no worker was asked")
            .And.MatchRegex("answer reads +not checked").And.NotContain("Reads work");
    }

    [LinuxFact("expects a bound port without a listener to refuse connections")]
    public async Task ClosedPort_ComesBeforeOtherErrors_AndExitsWith7()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        using var port = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var raftAddress = fixture.Replication.Current.Workers[2].RaftAddress;
        await fixture.Client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = $"{port.LocalEndPoint}", RaftAddress = raftAddress });
        await Eventually.ResultAsync(
            () => fixture.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" }),
            status => status.Value.Shards.All(shard => shard.ReplicaGrpcAddresses.Count == 3));
        (await fixture.RunAsync("doctor")).ExitCode.Should().Be(0);
        (await fixture.RunAsync("doctor", "--probe")).ExitCode.Should().Be(7);
        await fixture.RunAsync("settings", "set", "replication_factor=5");

        var run = await fixture.RunAsync("doctor", "--probe");

        run.Output.Should().StartWith($"error   worker 2 at {port.LocalEndPoint} refuses connections")
            .And.Contain("error   shards should have 5 replicas").And.NotContain("this machine")
            .And.MatchRegex(@"answer reads +failed\s+worker 2: refused");
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("--probe");
        using var json = JsonDocument.Parse((await fixture.RunAsync("doctor", "--probe", "-o", "json")).Output);
        json.RootElement.GetProperty("probedWorkers").GetInt32().Should().Be(3);
        json.RootElement.GetProperty("findings")[0].GetProperty("check").GetString().Should().Be("probe-unreachable");
    }

    // Retries, because on a busy machine a sound worker's reads may be slow or time out.
    private static Task<CliRun> ProbeUntilEvenAsync(LiveWorkersFixture fixture, params string[] options) =>
        Eventually.ResultAsync(
            () => fixture.RunAsync(["doctor", "--probe", .. options]),
            run => !run.Output.Contains("processor and network", StringComparison.Ordinal));
}
