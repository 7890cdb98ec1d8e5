using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Connections;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class ConnectionGuardTests : IDisposable
{
    private const int PrefaceBytes = 24;

    private static readonly byte[] PingFrame = [0, 0, 8, 6, 0, 0, 0, 0, 0, .. new byte[8]];

    private readonly FakeTimeProvider time = new();
    private readonly RefusalLog refusalLog;
    private readonly ConnectionGuard guard;

    public ConnectionGuardTests()
    {
        refusalLog = new RefusalLog(time, NullLogger<RefusalLog>.Instance);
        guard = new ConnectionGuard(refusalLog, time);
    }

    public void Dispose() => refusalLog.Dispose();

    [Fact]
    public async Task Flood_NeverReachesTheServer()
    {
        await using var connection = await ConnectAsync(pingCount: 2 * FrameBudget.MaxBurstFrames);

        await FluentActions.Awaiting(() => guard.ServeAsync(connection, ReadAsync)).Should().ThrowAsync<ConnectionAbortedException>();
    }

    [Theory]
    [InlineData(FrameBudget.MaxBurstFrames, false, true)]
    [InlineData(FrameBudget.MaxBurstFrames + FrameBudget.FramesPerSecond - 1, true, true)]
    [InlineData(FrameBudget.MaxBurstFrames + FrameBudget.FramesPerSecond - 1, false, false)]
    public async Task NewConnection_AfterOthersOfItsAddress_IsDelayedIfTheyWerePausedWithoutACall(int pingCount, bool hasAnsweredCall, bool isServedAtOnce)
    {
        await using var first = await ConnectAsync(pingCount);
        await using var second = await ConnectAsync(pingCount);
        await using var third = await ConnectAsync(pingCount: 1);
        var earlier = Task.WhenAll(guard.ServeAsync(first, ServeAsync), guard.ServeAsync(second, ServeAsync));

        var served = guard.ServeAsync(third, ReadAsync);

        served.IsCompleted.Should().Be(isServedAtOnce);
        time.Advance(TimeSpan.FromSeconds(2));
        await Task.WhenAll(earlier, served);

        Task ServeAsync(ConnectionContext connection)
        {
            if (hasAnsweredCall)
            {
                connection.Features.Get<FrameBudget>()!.RecordAnsweredCall();
            }

            return ReadAsync(connection);
        }
    }

    [Fact]
    public async Task NewConnection_AfterManyOfItsAddressEndedWithoutACall_IsServedAtOnce()
    {
        for (var i = 0; i < 250; i++)
        {
            await using var connection = await ConnectAsync(pingCount: 1);

            var served = guard.ServeAsync(connection, ReadAsync);

            served.IsCompletedSuccessfully.Should().BeTrue($"connection {i} may come from a proxy after an outage");
        }
    }

    private static async Task ReadAsync(ConnectionContext connection) => await connection.Transport.Input.ReadAsync();

    private static async Task<DefaultConnectionContext> ConnectAsync(int pingCount)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        await pipe.Writer.WriteAsync((byte[])[.. new byte[PrefaceBytes], .. Enumerable.Repeat(PingFrame, pingCount).SelectMany(frame => frame)]);
        return new FakeConnection { Transport = new DuplexPipe(pipe.Reader, pipe.Writer), RemoteEndPoint = new IPEndPoint(IPAddress.Loopback, 1) };
    }

    // The base class aborts on another thread, which crashes the process if the test has disposed the connection by then.
    private sealed class FakeConnection : DefaultConnectionContext
    {
        public override void Abort(ConnectionAbortedException abortReason)
        {
        }
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
