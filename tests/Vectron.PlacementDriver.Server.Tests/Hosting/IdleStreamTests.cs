using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>A stop does not wait for streams on which nothing happens.</summary>
public sealed class IdleStreamTests : IAsyncLifetime, IDisposable
{
    private const byte EndStream = 1;
    private const byte EndHeaders = 4;

    // SETTINGS_INITIAL_WINDOW_SIZE = 0: the server cannot send the body of any response.
    private static readonly byte[] ClosedWindow = [0, 4, 0, 0, 0, 0];
    private static readonly byte[] EmptyMessage = new byte[5];

    private readonly FakeTimeProvider time = new();
    private readonly CancellationTokenSource timeout = new(Eventually.Limit);
    private RunningServer server = null!;

    public async Task InitializeAsync() => server = await RunningServer.StartAsync(
        new InMemoryReplicationHost(time),
        time,
        peers => peers.MapPost("/stream", (HttpContext call) => call.Request.Body.CopyToAsync(Stream.Null)),
        options => options with { ShutdownTimeout = TimeSpan.FromDays(10) });

    public async Task DisposeAsync() => await server.DisposeAsync();

    public void Dispose() => timeout.Dispose();

    [Theory]
    [InlineData("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo")]
    [InlineData("/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo")]
    [InlineData("/grpc.health.v1.Health/Watch")]
    [InlineData("/vectron.placementdriver.v1.PlacementService/ListWorkers")]
    public async Task Stop_WithACallThatSendsNoMessage_Ends(string path)
    {
        await using var connection = await StartCallAsync(server.Grpc, path, settings: []);

        await AssertStopEndsAsync(connection);
    }

    [Fact]
    public async Task Stop_WithAnIdleStreamOfAnotherNode_Ends()
    {
        await using var connection = await StartCallAsync(server.Raft, "/stream", settings: []);

        await AssertStopEndsAsync(connection);
    }

    [Theory]
    [InlineData("/grpc.health.v1.Health/Watch")]
    [InlineData("/vectron.placementdriver.admin.v1.BackupService/TakeBackup")]
    public async Task Stop_WithAnAnswerThatIsNeverRead_Ends(string path)
    {
        await using var connection = await StartCallAsync(server.Grpc, path, ClosedWindow);
        connection.WriteFrame(FrameType.Data, EndStream, streamId: 1, EmptyMessage);
        await connection.FlushAsync(timeout.Token);
        (await connection.ReadFrameTypeAsync(streamId: 1, timeout.Token)).Should().Be(FrameType.Headers);

        await AssertStopEndsAsync(connection);
    }

    [Fact]
    public async Task Stop_WithAnAnswerThatIsReadSlowly_WaitsForIt()
    {
        await using var connection = await StartCallAsync(
            server.Grpc, "/vectron.placementdriver.admin.v1.BackupService/TakeBackup", ClosedWindow);
        connection.WriteFrame(FrameType.Data, EndStream, streamId: 1, EmptyMessage);
        await connection.FlushAsync(timeout.Token);
        await WaitForFrameAsync(connection, streamId: 1, FrameType.Headers);

        var stop = server.StopAsync();
        await WaitForFrameAsync(connection, streamId: 0, FrameType.GoAway);
        for (var i = 0; i < 10; i++)
        {
            // Let the server send one more byte.
            connection.WriteFrame(FrameType.WindowUpdate, 0, streamId: 1, [0, 0, 0, 1]);
            await connection.FlushAsync(timeout.Token);
            await WaitForFrameAsync(connection, streamId: 1, FrameType.Data);
            time.Advance(TimeSpan.FromSeconds(0.9));
        }

        connection.WriteFrame(FrameType.WindowUpdate, 0, streamId: 1, [0, 1, 0, 0]);
        await connection.FlushAsync(timeout.Token);
        await WaitForFrameAsync(connection, streamId: 1, FrameType.Headers);
        await AdvanceTimeUntilAsync(stop);
    }

    private async Task<RawHttp2Connection> StartCallAsync(Uri listener, string path, byte[] settings)
    {
        var connection = await RawHttp2Connection.ConnectAsync(listener, timeout.Token, settings);
        connection.WriteFrame(FrameType.Headers, EndHeaders, streamId: 1, RawHttp2Connection.EncodeHeaders(path));
        return connection;
    }

    private async Task AssertStopEndsAsync(RawHttp2Connection connection)
    {
        // The answer to a ping shows that the server has read the call.
        connection.WriteFrame(FrameType.Ping, 0, streamId: 0, new byte[8]);
        await connection.FlushAsync(timeout.Token);
        await WaitForFrameAsync(connection, streamId: 0, FrameType.Ping);

        var stop = server.StopAsync();
        await WaitForFrameAsync(connection, streamId: 0, FrameType.GoAway);
        await AdvanceTimeUntilAsync(stop);
    }

    private async Task AdvanceTimeUntilAsync(Task stop)
    {
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return stop.IsCompleted;
        });
        await stop;
    }

    private async Task WaitForFrameAsync(RawHttp2Connection connection, int streamId, FrameType type)
    {
        while (await connection.ReadFrameTypeAsync(streamId, timeout.Token) != type)
        {
            // Skip the other frames.
        }
    }
}
