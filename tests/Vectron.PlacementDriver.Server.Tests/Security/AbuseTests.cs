using System.Net.Security;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>
/// Tests that the server keeps serving other clients while some clients abuse the HTTP protocol. The script
/// <c>security-figures.sh</c> measures how much memory and time each attack costs the server.
/// </summary>
[Collection(NonParallelCollection.Name)]
public sealed class AbuseTests : IAsyncLifetime, IDisposable
{
    // Ends an attack if the server does not close the connection first.
    private static readonly TimeSpan AttackTimeLimit = TimeSpan.FromSeconds(1);

    // Ends every wait of a test.
    private readonly CancellationTokenSource timeout = new(Eventually.Limit);

    private RunningServer server = null!;

    public static TheoryData<string> AttackNames => [.. Attack.All.Select(attack => attack.Name)];

    public async Task InitializeAsync() =>
        server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);

    public async Task DisposeAsync() => await server.DisposeAsync().AsTask().WaitAsync(Eventually.Limit);

    public void Dispose() => timeout.Dispose();

    [LinuxTheory("binds 127.0.0.66")]
    [MemberData(nameof(AttackNames))]
    [Trait("Category", "Long")]
    public async Task Server_UnderAttack_ServesOtherClients(string name)
    {
        var attack = Attack.All.Single(candidate => candidate.Name == name);
        var target = attack.ListenerKind == "http" ? server.Http : server.Grpc;
        using var http = new HttpClient { BaseAddress = server.Http };

        var attacks = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => attack.RunWithTimeLimitAsync(target, AttackTimeLimit)));
        do
        {
            timeout.Token.ThrowIfCancellationRequested();
            await AssertServerRespondsAsync(http);
        }
        while (!attacks.IsCompleted);

        await attacks.WaitAsync(timeout.Token);
        await AssertServerRespondsAsync(http);
    }

    [LinuxFact("binds 127.0.0.66")]
    [Trait("Category", "Long")]
    public async Task PingFlood_FromOneAddress_ClosesTheConnectionAndDelaysNewConnections()
    {
        var existingConnection = await RawHttp2Connection.ConnectAsync(server.Grpc, timeout.Token);
        await existingConnection.FlushAsync(timeout.Token);

        for (var i = 0; i < 3; i++)
        {
            await using var connection = await RawHttp2Connection.ConnectAsync(server.Grpc, timeout.Token);
            await FluentActions.Awaiting(() => FloodAsync(connection))
                .Should().ThrowAsync<IOException>("the server closes the connection");
        }

        await using var newConnection = await RawHttp2Connection.ConnectAsync(server.Grpc, timeout.Token);
        await newConnection.FlushAsync(timeout.Token);
        (await newConnection.ReceivesDataAsync(TimeSpan.FromMilliseconds(300))).Should().BeFalse("a new connection is delayed");
        (await existingConnection.ReceivesDataAsync(TimeSpan.FromSeconds(20))).Should().BeTrue("an existing connection is not delayed");
        (await newConnection.ReceivesDataAsync(TimeSpan.FromSeconds(20))).Should().BeTrue();
        await existingConnection.DisposeAsync();
        await server.Placement.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddSeconds(20));
    }

    [LinuxFact("binds 127.0.0.66")]
    [Trait("Category", "Long")]
    public async Task PingFlood_WithTls_ClosesTheConnection()
    {
        await using var authority = TestAuthority.Create();
        await using var secure = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options);
        using var handler = authority.CreateHttpHandler(null);
        handler.SslOptions.TargetHost = "localhost";
        handler.SslOptions.ApplicationProtocols = [SslApplicationProtocol.Http2];
        await using var connection = await RawHttp2Connection.ConnectAsync(secure.Grpc, timeout.Token);
        await connection.StartTlsAsync(handler.SslOptions, timeout.Token);

        await FluentActions.Awaiting(() => FloodAsync(connection))
            .Should().ThrowAsync<IOException>("the server closes the connection");
    }

    [Fact]
    public async Task Message_LargerThanAllowed_FailsWithResourceExhausted()
    {
        var request = new CreateCollectionRequest { Name = new string('x', 5 * 1024 * 1024), Dimension = 4 };

        using var call = server.Placement.CreateCollectionAsync(request, cancellationToken: timeout.Token);

        var failure = await FluentActions.Awaiting(() => call.ResponseAsync).Should().ThrowAsync<RpcException>();

        failure.Which.StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }

    // Sends more pings than the socket buffers can hold.
    private async Task FloodAsync(RawHttp2Connection connection)
    {
        for (var i = 0L; i < 2_000_000; i++)
        {
            connection.WriteFrame(FrameType.Ping, 0, 0, BitConverter.GetBytes(i));
            await connection.FlushIfFullAsync(timeout.Token);
        }
    }

    // The call is retried, because a slow test machine may miss a single deadline. If the server were blocked, every
    // retry would time out too.
    private async Task AssertServerRespondsAsync(HttpClient http)
    {
        for (var retriesLeft = 2; !await TryCallAsync(); retriesLeft--)
        {
            retriesLeft.Should().BePositive("other clients must be served");
        }

        (await http.GetStringAsync(new Uri("/healthz", UriKind.Relative), timeout.Token)).Should().Be("ok\n");
    }

    private async Task<bool> TryCallAsync()
    {
        try
        {
            _ = await server.Placement.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddSeconds(20));
            return true;
        }
        catch (RpcException exception) when (exception.StatusCode == StatusCode.DeadlineExceeded)
        {
            return false;
        }
    }
}
