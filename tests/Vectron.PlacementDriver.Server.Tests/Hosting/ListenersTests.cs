using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class ListenersTests
{
    [Theory]
    [InlineData("127.0.0.1", "grpc")]
    [InlineData("localhost", "grpc")]
    [InlineData("127.0.0.1", "raft")]
    [InlineData("localhost", "http")]
    public async Task Start_OnAnAddressInUse_NamesAddressAndFlag(string host, string listener)
    {
        using var occupyingListener = new TcpListener(IPAddress.Loopback, 0);
        occupyingListener.Start();
        var port = ((IPEndPoint)occupyingListener.LocalEndpoint).Port;
        var freeAddress = new HostPort("127.0.0.1", 0);
        var usedAddress = new HostPort(host, port);

        await using var app = BuildApp(
            listener == "grpc" ? usedAddress : freeAddress, listener == "raft" ? usedAddress : freeAddress, listener == "http" ? usedAddress : freeAddress);
        var failure = await FluentActions.Awaiting(() => app.StartAsync()).Should().ThrowAsync<AddressUnavailableException>();

        failure.Which.Message.Should().Contain($"cannot listen on 127.0.0.1:{port} (-{listener}-addr)");
    }

    [Fact]
    public async Task Start_OnAnAddressOfAnotherMachine_NamesTheAddress()
    {
        var freeAddress = new HostPort("127.0.0.1", 0);

        // No machine has this address: it is reserved for documentation (TEST-NET-1, RFC 5737).
        await using var app = BuildApp(new HostPort("192.0.2.1", 6001), freeAddress, freeAddress);
        var failure = await FluentActions.Awaiting(() => app.StartAsync()).Should().ThrowAsync<AddressUnavailableException>();

        failure.Which.Message.Should().Contain("192.0.2.1:6001 (-grpc-addr)");
    }

    [Fact]
    public async Task Start_WithoutHttp_OpensTwoListeners()
    {
        var freeAddress = new HostPort("127.0.0.1", 0);

        await using var app = BuildApp(freeAddress, freeAddress, http: null);
        await app.StartAsync();

        app.Urls.Should().HaveCount(2);
        await app.StopAsync();
    }

    [Fact]
    public async Task Start_SeveralNodesShareTheDefaultHttpPort_AllStartAndOnlyOneBindsThePort()
    {
        var freeAddress = new HostPort("127.0.0.1", 0);
        var http = new HostPort("localhost", FindFreePort());
        WebApplication[] apps = [.. Enumerable.Range(0, 3).Select(_ => BuildApp(freeAddress, freeAddress, http, isHttpOptional: true))];
        try
        {
            await Task.WhenAll(apps.Select(app => Task.Run(() => app.StartAsync())));

            apps.Select(app => app.Urls.Count).Should().BeEquivalentTo([3, 2, 2]);
            using var client = new HttpClient();
            using var response = await client.GetAsync(new Uri($"http://{http}/metrics"));
            response.StatusCode.Should().Be(HttpStatusCode.OK);
        }
        finally
        {
            await Task.WhenAll(apps.Select(app => app.DisposeAsync().AsTask()));
        }
    }

    [Fact]
    public async Task Start_WithGrpcOnTheDefaultHttpPort_ServesWithoutHttp()
    {
        var address = new HostPort("localhost", FindFreePort());

        await using var app = BuildApp(address, new HostPort("127.0.0.1", 0), address, isHttpOptional: true);
        await app.StartAsync();

        app.Urls.Should().HaveCount(2).And.Contain($"http://{address}");
    }

    // Picks a port below the ephemeral range, because other tests use ephemeral ports.
    private static int FindFreePort() => Enumerable.Range(12_000 + (Environment.ProcessId % 4_000), 1_000).First(port =>
    {
        using var probe = new TcpListener(IPAddress.Loopback, port);
        try
        {
            probe.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    });

    private static WebApplication BuildApp(HostPort grpc, HostPort raft, HostPort? http, bool isHttpOptional = false)
    {
        var replication = new InMemoryReplicationHost(TimeProvider.System);
        var options = new PlacementDriverOptions
        {
            GrpcListen = grpc,
            RaftListen = raft,
            HttpListen = http,
            HttpIsOptional = isHttpOptional,
            GrpcAdvertised = new HostPort("node-1.test", 6001),
            RaftAdvertised = new HostPort("node-1.test", 7001),
            NodeId = 1,
            ClusterId = 1,
            InitialMembers = [new Member(1, new HostPort("node-1.test", 7001))],
            DataDirectory = "unused",
            LogThreshold = LogThreshold.Error,
        };
        return PlacementDriverApp.Build(
            options,
            builder => builder.Services
                .AddSingleton<IReplicationHost>(replication)
                .AddSingleton(new NodeIncarnation(new string('a', 32))),
            _ => { });
    }
}
