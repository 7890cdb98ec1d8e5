using System.Collections.Concurrent;
using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>
/// After an answer that may come from the wrong server, the client opens a new connection, and so resolves the name again.
/// </summary>
public sealed class ReconnectionTests
{
    private readonly ManualTimeProvider time = new();

    [Theory]
    [InlineData(StatusCode.Unimplemented, 60, 2)]
    [InlineData(StatusCode.Unavailable, 60, 2)]
    [InlineData(StatusCode.FailedPrecondition, 60, 2)]
    [InlineData(StatusCode.Unavailable, 1, 1)]
    [InlineData(StatusCode.NotFound, 60, 1)]
    [InlineData(StatusCode.ResourceExhausted, 60, 1)]
    public async Task RefusedCalls_OpenAtMostOneNewConnectionPerInterval(StatusCode status, int connectionAgeInSeconds, int connectionCount)
    {
        var connections = new ConcurrentBag<string>();
        await using var server = await FakeDriverNode.StartAsync((_, context) =>
        {
            connections.Add(context.Peer);
            throw new RpcException(new Status(status, "refused by the test"));
        });
        using var node = new DriverNode(server.Address, new PlacementDriverClientOptions { ConnectTimeout = TimeSpan.FromMinutes(1) }, security: null, time);
        time.Advance(TimeSpan.FromSeconds(connectionAgeInSeconds));

        for (var i = 0; i < 4; i++)
        {
            var call = () => node.Placement.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync;
            (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(status);
            await node.Handler.LastProbe;
        }

        connections.Distinct().Should().HaveCount(connectionCount);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CallInFlight_WhenTheConnectionIsReplaced_Finishes(bool hasHeaders)
    {
        var (arrived, released) = (new TaskCompletionSource(), new TaskCompletionSource());
        await using var server = await FakeDriverNode.StartAsync(async (request, context) =>
        {
            if (request is not ListCollectionsRequest)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "refused by the test"));
            }

            await (hasHeaders ? context.WriteResponseHeadersAsync([]) : Task.CompletedTask);
            arrived.SetResult();
            await released.Task;
            return new ListCollectionsResponse { Collections = { "docs" } };
        });
        using var node = new DriverNode(server.Address, new PlacementDriverClientOptions { ConnectTimeout = TimeSpan.FromMinutes(1) }, security: null, time);
        using var inFlight = node.Placement.ListCollectionsAsync(new ListCollectionsRequest());
        await (hasHeaders ? inFlight.ResponseHeadersAsync : arrived.Task).WaitAsync(TimeSpan.FromMinutes(1));
        time.Advance(TimeSpan.FromMinutes(1));

        await FluentActions.Awaiting(() => node.Placement.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync).Should().ThrowAsync<RpcException>();
        await node.Handler.LastProbe;
        await FluentActions.Awaiting(() => node.Placement.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync).Should().ThrowAsync<RpcException>();
        released.SetResult();

        (await inFlight).Collections.Should().Equal("docs");
    }

    [Fact]
    public async Task Connection_WhoseReplacementCannotConnect_StaysInUse()
    {
        await using var server = await StartServerThatRefusesListWorkersAsync();
        var isDnsDown = false;
        using var handler = CreateHandler(server, () => isDnsDown ? Task.FromException(new SocketException((int)SocketError.HostNotFound)) : Task.CompletedTask);
        using var channel = GrpcChannel.ForAddress($"http://{server.Address}", new GrpcChannelOptions { HttpHandler = handler });
        var client = new PlacementService.PlacementServiceClient(channel);
        var connection = await GetConnectionAsync(client);
        isDnsDown = true;

        await CauseProbeAsync(client);
        await handler.LastProbe;
        (await GetConnectionAsync(client)).Should().Be(connection);

        isDnsDown = false;
        await CauseProbeAsync(client);
        await handler.LastProbe;
        (await GetConnectionAsync(client)).Should().NotBe(connection);
    }

    [Fact]
    public async Task Connection_ThatServesWhileItsReplacementConnects_IsKept()
    {
        await using var server = await StartServerThatRefusesListWorkersAsync();
        var (lookUp, slowLookUp) = (Task.CompletedTask, new TaskCompletionSource());
        using var handler = CreateHandler(server, () => lookUp);
        using var channel = GrpcChannel.ForAddress($"http://{server.Address}", new GrpcChannelOptions { HttpHandler = handler });
        var client = new PlacementService.PlacementServiceClient(channel);
        var connection = await GetConnectionAsync(client);
        lookUp = slowLookUp.Task;

        await CauseProbeAsync(client);
        (await GetConnectionAsync(client)).Should().Be(connection, "calls must not wait for the replacement");
        slowLookUp.SetResult();
        await handler.LastProbe;

        (await GetConnectionAsync(client)).Should().Be(connection);
    }

    [Fact]
    public async Task ConcurrentCalls_WhileTheConnectionIsReplacedOften_AllGetTheServersAnswer()
    {
        await using var server = await FakeDriverNode.StartFailingAsync(StatusCode.Unavailable, "from the server");
        using var node = new DriverNode(server.Address, new PlacementDriverClientOptions { ConnectTimeout = TimeSpan.FromMinutes(1) }, security: null, time);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(async () =>
        {
            for (var i = 0; i < 25; i++)
            {
                time.Advance(TimeSpan.FromMinutes(1));
                var call = () => node.Placement.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync.WaitAsync(TimeSpan.FromMinutes(1));
                (await call.Should().ThrowAsync<RpcException>()).Which.Status.Should().Match<Status>(status => status.Detail == "from the server");
            }
        })));
    }

    private static Task<FakeDriverNode> StartServerThatRefusesListWorkersAsync() => FakeDriverNode.StartAsync((request, context) => request is ListWorkersRequest
        ? throw new RpcException(new Status(StatusCode.Unavailable, "refused by the test"))
        : Task.FromResult<IMessage>(new ListCollectionsResponse { Collections = { context.Peer } }));

    private static async Task<string> GetConnectionAsync(PlacementService.PlacementServiceClient client) =>
        (await client.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddMinutes(1))).Collections.Single();

    private async Task CauseProbeAsync(PlacementService.PlacementServiceClient client)
    {
        time.Advance(TimeSpan.FromMinutes(1));
        await FluentActions.Awaiting(() => client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync).Should().ThrowAsync<RpcException>();
    }

    private ReconnectingHandler CreateHandler(FakeDriverNode server, Func<Task> lookUp) => new(
        () => new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (context, cancellationToken) =>
            {
                await lookUp();
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        },
        status => status == StatusCode.Unavailable,
        (client, cancellationToken) =>
            DriverNode.ProbeAsync(client, new Uri($"http://{server.Address}"), cancellationToken),
        TimeSpan.FromSeconds(1),
        time);

    private sealed class ManualTimeProvider : TimeProvider
    {
        private long timestamp;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref timestamp);

        public void Advance(TimeSpan duration) => Interlocked.Add(ref timestamp, duration.Ticks);
    }
}
