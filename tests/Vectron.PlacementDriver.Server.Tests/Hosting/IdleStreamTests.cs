using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>A stop ends the streams that would stay open for ever, but lets a backup finish.</summary>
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
        mapPeerEndpoints: null,
        options => options with { ShutdownTimeout = TimeSpan.FromDays(10) });

    public async Task DisposeAsync() => await server.DisposeAsync();

    public void Dispose() => timeout.Dispose();

    [LinuxTheory("binds 127.0.0.66")]
    [InlineData("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo")]
    [InlineData("/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo")]
    [InlineData("/grpc.health.v1.Health/Watch")]
    public async Task Stop_WithAnIdleStream_Ends(string path)
    {
        await using var connection = await StartCallAsync(path, settings: []);

        await AssertCallAndStopEndAsync(connection, server.StopAsync());
    }

    [LinuxFact("binds 127.0.0.66")]
    public async Task Stop_WithABackupWhoseReaderPauses_WaitsForIt()
    {
        await using var connection = await StartCallAsync(
            "/vectron.placementdriver.admin.v1.BackupService/TakeBackup", ClosedWindow);

        var stop = server.StopAsync();
        await WaitForFrameAsync(connection, streamId: 0, FrameType.GoAway);
        time.Advance(TimeSpan.FromSeconds(5));
        connection.WriteFrame(FrameType.WindowUpdate, 0, streamId: 1, [0, 1, 0, 0]);
        await connection.FlushAsync(timeout.Token);

        await WaitForFrameAsync(connection, streamId: 1, FrameType.Data);
        await AssertCallAndStopEndAsync(connection, stop);
    }

    // After the trailers, the client closes its connection, as real ones do after a GOAWAY. Kestrel may wait for that,
    // because a stopping server no longer checks its connections every second.
    private async Task AssertCallAndStopEndAsync(RawHttp2Connection connection, Task stop)
    {
        await WaitForFrameAsync(connection, streamId: 1, FrameType.Headers);
        await connection.DisposeAsync();
        await stop.WaitAsync(timeout.Token);
    }

    // Sends one message, and waits for the response's headers. Only a reflection stream may send more messages.
    private async Task<RawHttp2Connection> StartCallAsync(string path, byte[] settings)
    {
        var connection = await RawHttp2Connection.ConnectAsync(server.Grpc, timeout.Token, settings);
        var staysOpen = path.StartsWith("/grpc.reflection", StringComparison.Ordinal);
        connection.WriteFrame(FrameType.Headers, EndHeaders, streamId: 1, RawHttp2Connection.EncodeHeaders(path));
        connection.WriteFrame(FrameType.Data, staysOpen ? (byte)0 : EndStream, streamId: 1, EmptyMessage);
        await connection.FlushAsync(timeout.Token);
        await WaitForFrameAsync(connection, streamId: 1, FrameType.Headers);
        return connection;
    }

    private async Task WaitForFrameAsync(RawHttp2Connection connection, int streamId, FrameType type)
    {
        while (await connection.ReadFrameTypeAsync(streamId, timeout.Token) != type)
        {
            // Skip the other frames.
        }
    }
}
