using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Step = Vectron.PlacementDriver.Platform.Connections.ConnectionProgress.Step;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>A timeout must name the step that ran out. The server here accepts connections, and says nothing.</summary>
public sealed class ConnectionProgressTests : IDisposable
{
    private const string LookupTimeout = "no name server answered the lookup of pd1.test in time";

    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly ConnectionProgress progress = new();
    private readonly TaskCompletionSource<IPAddress[]> lookup = new();

    public ConnectionProgressTests() => listener.Start();

    [Fact]
    public void LookupOfTheNextAttempt_IsBlamed_OnlyOnceItIsSlow()
    {
        var time = new FakeTimeProvider();
        var attempts = new ConnectionProgress(time);
        attempts.Record(Step.Connection, "w2.test");

        attempts.Record(Step.Lookup, "w2.test");
        attempts.DescribeTimeout().Message.Should().Be(ConnectionProgress.ConnectionTimeout);

        time.Advance(NameResolver.SlowLookup);
        attempts.Record(Step.Lookup, "w2.test");
        attempts.DescribeTimeout().Message.Should().Contain("the lookup of w2.test");
    }

    public void Dispose() => listener.Dispose();

    [Fact]
    public async Task ConnectTimeout_DuringTheLookup_NamesTheHost_AndKeepsItsStatus()
    {
        using var channel = CreateChannel("http", connectTimeout: TimeSpan.FromMilliseconds(50));

        var failure = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, Eventually.Limit));

        failure.Status.Should().BeEquivalentTo(new { StatusCode = StatusCode.Cancelled, Detail = LookupTimeout });
        ConnectionErrors.FindUnansweredLookup(failure).Should().Be(LookupTimeout);
    }

    [Theory]
    [InlineData("https", "the TLS handshake timed out")]
    [InlineData("http", "it accepted the connection, but the answer timed out")]
    public async Task Deadline_AfterTheConnection_NamesTheStep(string scheme, string expected)
    {
        lookup.SetResult([IPAddress.Loopback]);
        using var channel = CreateChannel(scheme, Eventually.Limit);

        // The first call opens the connection, however long that takes on a busy machine.
        var first = CallAsync(channel, Eventually.Limit);
        using var accepted = await listener.AcceptSocketAsync().WaitAsync(Eventually.Limit);
        await accepted.ReceiveAsync(new byte[1]).WaitAsync(Eventually.Limit);
        var failure = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, TimeSpan.FromMilliseconds(20)));

        failure.Status.Should().BeEquivalentTo(new { StatusCode = StatusCode.DeadlineExceeded, Detail = expected });
        ConnectionErrors.IsUnknownHost(failure).Should().BeFalse();
        first.IsCompleted.Should().BeFalse();
    }

    [Fact]
    public async Task OpenConnection_OutweighsAnotherAttempt_UntilItCloses()
    {
        lookup.SetResult([IPAddress.Loopback]);
        using var channel = CreateChannel("http", Eventually.Limit);
        var call = CallAsync(channel, Eventually.Limit);
        using var accepted = await listener.AcceptSocketAsync().WaitAsync(Eventually.Limit);
        await accepted.ReceiveAsync(new byte[1]).WaitAsync(Eventually.Limit);

        progress.Record(Step.Connection, "pd1.test");
        progress.IsConnected.Should().BeTrue();
        accepted.Dispose();

        await Assert.ThrowsAsync<RpcException>(() => call);
        await Eventually.TrueAsync(() => !progress.IsConnected);
        progress.DescribeTimeout().Message.Should().Be("the attempt to connect timed out");
    }

    [Fact]
    public async Task Connection_ToALastKnownAddress_NamesTheFailedLookupToo()
    {
        var time = new FakeTimeProvider();
        var answer = Task.FromResult<IPAddress[]>([IPAddress.Loopback]);
        var resolver = new NameResolver(TimeSpan.MaxValue, _ => answer, time);
        using var closedPort = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closedPort.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var server = new DnsEndPoint("pd1.test", ((IPEndPoint)closedPort.LocalEndPoint!).Port);

        // The refused attempts leave the step at which a timeout would have found them.
        await Assert.ThrowsAsync<SocketException>(() => Dialer.DialAsync(server, resolver, progress, default).AsTask());
        progress.DescribeTimeout().Message.Should().Be("the attempt to connect timed out");

        time.Advance(NameResolver.MinInterval);
        answer = Task.FromException<IPAddress[]>(new SocketException((int)SocketError.TryAgain));
        await Assert.ThrowsAsync<SocketException>(() => Dialer.DialAsync(server, resolver, progress, default).AsTask());

        progress.DescribeTimeout().Message.Should()
            .Be("the attempt to connect timed out at its last known address, "
                + "and the lookup of pd1.test fails or is slow");
        progress.DescribeTimeout().SocketErrorCode.Should().Be(SocketError.TimedOut);
    }

    [Fact]
    public void Call_ReportsTheLookup_NotTheAttemptThatItsTimeoutCutShort()
    {
        using var node = new DriverNode("pd1.test:6001", new(), security: null, TimeProvider.System);
        var reported = new ReportedFailure();

        node.Progress.Record(Step.Lookup, "pd1.test");
        reported.KeepTimeout(node, wasCutShort: false);
        reported.KeepIfInformative(CreateFailure(SocketError.TryAgain), node.Address);
        node.Progress.Record(Step.Connection, "pd1.test");
        reported.KeepTimeout(node, wasCutShort: true);

        reported.Describe().Should().Be((StatusCode.DeadlineExceeded, $"pd1.test:6001: {LookupTimeout}"));
    }

    [Fact]
    public void Call_PrefersARefusal_ToEarlierAndLaterTimeouts()
    {
        using var node = new DriverNode("pd1.test:6001", new(), security: null, TimeProvider.System);
        var reported = new ReportedFailure();

        reported.KeepTimeout(node, wasCutShort: false);
        reported.KeepIfInformative(CreateFailure(SocketError.ConnectionRefused), "pd2.test:6001");
        reported.KeepTimeout(node, wasCutShort: false);

        reported.Describe().Should()
            .Be((StatusCode.Unavailable, "pd2.test:6001: nothing is listening there: is the node running?"));
    }

    private static RpcException CreateFailure(SocketError error) =>
        new(new Status(StatusCode.Unavailable, "detail", new SocketException((int)error)));

    private GrpcChannel CreateChannel(string scheme, TimeSpan connectTimeout)
    {
        var resolver = new NameResolver(TimeSpan.Zero, _ => lookup.Task, TimeProvider.System);
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (context, token) => Dialer.DialAsync(context.DnsEndPoint, resolver, progress, token),
            PlaintextStreamFilter = progress.RecordConnectionAsync,
            ConnectTimeout = connectTimeout,
            UseProxy = false,
        };
        var address = $"{scheme}://pd1.test:{((IPEndPoint)listener.LocalEndpoint).Port}";
        return GrpcChannel.ForAddress(address, new() { HttpHandler = handler, DisposeHttpClient = true });
    }

    private Task<ListCollectionsResponse> CallAsync(GrpcChannel channel, TimeSpan timeout) =>
        new PlacementService.PlacementServiceClient(channel.Intercept(progress))
            .ListCollectionsAsync(new(), deadline: (TimeProvider.System.GetUtcNow() + timeout).UtcDateTime)
            .ResponseAsync;
}
