using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Readiness;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>With TLS, the HTTP listener answers its two health checks in plain text, and nothing else.</summary>
public sealed class PlainTextCheckTests(SecureServer secure) : IClassFixture<SecureServer>
{
    private const string Hint = "this address speaks TLS: use https\n";

    private static readonly string OperatorHeaders =
        $"\r\nHost: node\r\nAuthorization: Bearer {SecureServer.GetToken("operator")}\r\n\r\n";

    [Theory]
    [InlineData("GET /healthz HTTP/1.0\r\n\r\n", "ok\n")]
    [InlineData("GET /healthz?stale-routes HTTP/1.0\r\n\r\n", "ok\n")]
    [InlineData("GET /readyz HTTP/1.0\r\n\r\n", "ready\n")]
    [InlineData("GET /readyz?node=node-1.test:6001 HTTP/1.0\r\n\r\n", "ready\n")]
    [InlineData("GET /readyz HTTP/1.1\nHost: node\n\n", "ready\n")]
    [InlineData("GET /ReadyZ/?from=/metrics HTTP/1.1\r\nHost: node\r\n\r\n", "ready\n")]
    [InlineData("HEAD /readyz HTTP/1.1\r\nHost: node\r\n\r\n", "")]
    public async Task Check_IsAnsweredAndItsConnectionClosed(string request, string body)
    {
        (await ExchangeAsync(secure.Server.Http, request)).Should().Be(("HTTP/1.1 200 OK", body));
    }

    [Theory]
    [InlineData("/readyz?node=node-2.test:6001")]
    [InlineData("/healthz?stale-routes&node=node-2.test:6001")]
    public async Task Check_ThatNamesAnotherNode_Fails(string path)
    {
        var response = await ExchangeAsync(secure.Server.Http, $"GET {path} HTTP/1.0\r\n\r\n");

        response.Should().Be(("HTTP/1.1 503 Service Unavailable", IntendedNode.RefusalText + "\n"));
    }

    [Theory]
    [InlineData("GET / HTTP/1.1")]
    [InlineData("GET /metrics HTTP/1.1")]
    [InlineData("GET /debug/state HTTP/1.1")]
    [InlineData("GET /ui/ HTTP/1.1")]
    [InlineData("GET /unrouted HTTP/1.1")]
    [InlineData("GET /readyz/../debug/state HTTP/1.1")]
    [InlineData("GET /debug/state?/readyz HTTP/1.1")]
    [InlineData("GET /readyzz HTTP/1.1")]
    [InlineData("GET /readyz /metrics HTTP/1.1")]
    [InlineData("POST /readyz HTTP/1.1")]
    [InlineData("GET /readyz")]
    public async Task OtherRequest_WithAnOperatorsToken_GetsTheHint(string requestLine)
    {
        var response = await ExchangeAsync(secure.Server.Http, requestLine + OperatorHeaders);

        response.Should().Be(("HTTP/1.1 400 Bad Request", Hint));
    }

    [Theory]
    [InlineData("/healthz?stale-routes", "503 Service Unavailable", "no stale routes\n")]
    [InlineData("/HealthZ/?a=b&Stale-Routes=1", "503 Service Unavailable", "no stale routes\n")]
    [InlineData("/healthz?from=stale-routes", "200 OK", "ok\n")]
    [InlineData("/readyz?stale-routes", "503 Service Unavailable", "this node is not serving\n")]
    [Trait("Category", "Long")]
    public async Task Check_OfANodeWithoutStaleRoutes_FailsOnlyIfItAsksForThem(string path, string status, string body)
    {
        var replication = new InMemoryReplicationHost(TimeProvider.System);
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(
            authority, replication, options => options with { StaleRoutes = TimeSpan.FromMinutes(10) });
        replication.UpdateStatus(node => node with { Role = RaftRole.Stopped, WaitingFor = "was removed" });

        var response = await ExchangeAsync(server.Http, $"GET {path} HTTP/1.0\r\n\r\n");

        response.Should().Be(($"HTTP/1.1 {status}", body));
    }

    // The end of the input races with the answer, so one try would prove little.
    [Fact]
    public async Task Check_OfAClientThatClosesItsSendingSide_IsAnswered()
    {
        for (var i = 0; i < 20; i++)
        {
            (await ExchangeAsync(secure.Server.Http, "GET /readyz HTTP/1.0\r\n\r\n", endsSending: true))
                .Should().Be(("HTTP/1.1 200 OK", "ready\n"));
        }
    }

    [Fact]
    public async Task SecondRequest_OnTheConnectionOfACheck_IsNotAnswered()
    {
        var requests = $"GET /readyz HTTP/1.1{OperatorHeaders}GET /debug/state HTTP/1.1{OperatorHeaders}";

        (await ExchangeAsync(secure.Server.Http, requests)).Should().Be(("HTTP/1.1 200 OK", "ready\n"));
    }

    [Fact]
    public async Task Check_OnTheOtherListeners_GetsTheHint()
    {
        (await ExchangeAsync(secure.Server.Grpc, "GET /readyz HTTP/1.0\r\n\r\n")).Body.Should().Be(Hint);
        (await ExchangeAsync(secure.Server.Raft, "GET /readyz HTTP/1.0\r\n\r\n")).Body.Should().Be(Hint);
    }

    [Fact]
    public async Task Readyz_WithAnOperatorsToken_GivesOnlyThePublicReason()
    {
        var replication = new InMemoryReplicationHost(TimeProvider.System);
        await using var authority = TestAuthority.Create();
        await using var server = await SecureServer.StartAsync(authority, replication, options => options);
        replication.UpdateStatus(status => status with { WaitingFor = "waits for node 2 at pd2.test:7001" });

        (await ExchangeAsync(server.Http, "GET /readyz HTTP/1.1" + OperatorHeaders))
            .Should().Be(("HTTP/1.1 503 Service Unavailable", "this node is not serving\n"));
        (await ExchangeAsync(server.Http, "GET /healthz HTTP/1.1" + OperatorHeaders))
            .Should().Be(("HTTP/1.1 200 OK", "ok\n"));
    }

    [Fact]
    public async Task Request_ThatArrivesByteByByte_IsReadToItsEnd()
    {
        var pipe = new Pipe(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
        var reading = CheckRequest.ReadAsync(pipe.Reader, CancellationToken.None).AsTask();

        foreach (var nextByte in "GET /readyz HTTP/1.1\r\nHost: node\r\n\r\n"u8.ToArray())
        {
            reading.IsCompleted.Should().BeFalse();
            await pipe.Writer.WriteAsync(new[] { nextByte });
        }

        var request = await reading.WaitAsync(Eventually.Limit);
        request.Should().Be(new CheckRequest(AsksForReadiness: true, WantsBody: true));
    }

    [Theory]
    [InlineData("a", 20_000, "\r\n\r\n")]
    [InlineData("a: b\r\n", 65, "\r\n")]
    [InlineData("a: b\r\n", 1, "")]
    public async Task Request_ThatIsTooLargeOrIncomplete_IsNoCheck(string header, int count, string end)
    {
        var request = "GET /readyz HTTP/1.1\r\n" + string.Concat(Enumerable.Repeat(header, count)) + end;
        var input = PipeReader.Create(new MemoryStream(Encoding.ASCII.GetBytes(request)));

        (await CheckRequest.ReadAsync(input, CancellationToken.None)).Should().BeNull();
    }

    // Reads until the server closes the connection.
    private static async Task<(string StatusLine, string Body)> ExchangeAsync(
        Uri listener, string request, bool endsSending = false)
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, listener.Port, timeout.Token);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), timeout.Token);
        using var reader = new StreamReader(client.GetStream());
        if (endsSending)
        {
            client.Client.Shutdown(SocketShutdown.Send);
        }

        var headAndBody = (await reader.ReadToEndAsync(timeout.Token)).Split("\r\n\r\n", count: 2);
        return (headAndBody[0].Split("\r\n")[0], headAndBody[^1]);
    }
}
