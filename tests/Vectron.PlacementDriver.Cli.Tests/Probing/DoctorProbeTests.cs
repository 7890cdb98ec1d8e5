using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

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
    public async Task SoundWorkers_GetOneReadForEachShard_AndNoSearch()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        foreach (var worker in fixture.Workers.All)
        {
            worker.CrashDuringSearch(_ => true);
        }

        var run = await fixture.RunAsync("doctor", "--probe");

        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.TrimEnd().Should().EndWith("; asked 3 workers");
        fixture.Workers.All.Should().OnlyContain(worker => worker.CallCount == 2 && worker.IsRunning);
    }

    [Fact]
    public async Task WithoutRoutes_SaysThatNoWorkerWasAsked()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "docs" });

        (await fixture.RunAsync("doctor", "--probe")).Output.Should().Contain("no worker was asked");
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
            .And.Contain("error   shards should have 5 replicas").And.NotContain("this machine");
        (await fixture.RunAsync("doctor")).Output.Should().NotContain("--probe");
        using var json = JsonDocument.Parse((await fixture.RunAsync("doctor", "--probe", "-o", "json")).Output);
        json.RootElement.GetProperty("probedWorkers").GetInt32().Should().Be(3);
        json.RootElement.GetProperty("findings")[0].GetProperty("check").GetString().Should().Be("probe-unreachable");
    }
}
