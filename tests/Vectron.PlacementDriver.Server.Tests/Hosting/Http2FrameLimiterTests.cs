using System.Buffers.Binary;
using System.IO.Pipelines;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Connections;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>
/// Tests the rate limit on HTTP/2 frames that carry no call data. Frames are counted as the server reads them.
/// </summary>
public sealed class Http2FrameLimiterTests
{
    private readonly FakeTimeProvider time = new();
    private readonly Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
    private readonly FrameBudget budget;
    private readonly Http2FrameLimiter limiter;
    private readonly List<TimeSpan> pauses = [];

    public Http2FrameLimiterTests()
    {
        budget = new FrameBudget(time);
        limiter = new Http2FrameLimiter(pipe.Reader, budget, time, delay =>
        {
            pauses.Add(delay);
            return Task.CompletedTask;
        });
    }

    public static TheoryData<FrameType, int> FrameCosts => new()
    {
        { FrameType.Ping, 1 }, { FrameType.Settings, 1 }, { FrameType.Priority, 1 }, { FrameType.WindowUpdate, 1 },
        { FrameType.Continuation, 1 }, { FrameType.ResetStream, 4 },
    };

    [Theory]
    [MemberData(nameof(FrameCosts))]
    public async Task Read_ControlFrames_PausesBeyondTheBurstLimit(FrameType type, int cost)
    {
        await SendAsync([.. CreatePreface(), .. CreateFrames(type, FrameBudget.MaxBurstFrames / cost, payloadLength: 4)]);
        pauses.Should().BeEmpty();

        await SendAsync(CreateFrames(type, FrameBudget.FramesPerSecond / cost, payloadLength: 4));

        pauses.Should().Equal(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Read_HeadersAndDataFrames_NeverPauses()
    {
        await SendAsync(CreatePreface());
        for (var i = 0; i < 50; i++)
        {
            await SendAsync([.. CreateFrames(FrameType.Headers, 100, payloadLength: 30), .. CreateFrames(FrameType.Data, 100, payloadLength: 20)]);
        }

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_EmptyDataFrames_Pauses()
    {
        await SendAsync([.. CreatePreface(), .. CreateFrames(FrameType.Data, FrameBudget.MaxBurstFrames + 1, payloadLength: 0)]);

        pauses.Should().ContainSingle();
    }

    [Fact]
    public async Task Read_ControlFramesThatFollowAnsweredCalls_NeverPauses()
    {
        await SendAsync(CreatePreface());
        for (var i = 0; i < 5_000; i++)
        {
            budget.RecordAnsweredCall();
            await SendAsync([.. CreateFrames(FrameType.WindowUpdate, 2, payloadLength: 4), .. CreateFrames(FrameType.Ping, 1, payloadLength: 8)]);
        }

        pauses.Should().BeEmpty();
        budget.AnsweredCallCount.Should().Be(5_000);
    }

    [Fact]
    public async Task Read_ResetsAfterAServerStall_AreAllowedUpToTheNumberOfAnsweredCalls()
    {
        await SendAsync(CreatePreface());
        for (var i = 0; i < 1_000; i++)
        {
            budget.RecordAnsweredCall();
        }

        // Everything that the client sent while this node was stalled arrives at once.
        await SendAsync(CreateImmediatelyResetCalls(firstStreamId: 1, count: 1_000));
        pauses.Should().BeEmpty();

        await SendAsync(CreateImmediatelyResetCalls(firstStreamId: 2_001, count: 1_000));
        pauses.Should().ContainSingle("each answered call allows only one free reset").Which.Should().BeGreaterThan(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Read_OnAGatewaysConnection_AllowsAResetOfEachCall_ButNoFloodOfPings()
    {
        var gatewayBudget = new FrameBudget(time, isGateway: true);
        var gatewayLimiter = new Http2FrameLimiter(pipe.Reader, gatewayBudget, time, _ => Task.CompletedTask);
        byte[] resetCalls = [.. CreatePreface(), .. CreateImmediatelyResetCalls(firstStreamId: 1, count: 2_000)];

        await pipe.Writer.WriteAsync(resetCalls);
        gatewayLimiter.AdvanceTo((await gatewayLimiter.ReadAsync()).Buffer.End);
        gatewayBudget.IsFlooded.Should().BeFalse();

        await pipe.Writer.WriteAsync(CreateFrames(FrameType.Ping, 2_000, payloadLength: 8));
        gatewayLimiter.AdvanceTo((await gatewayLimiter.ReadAsync()).Buffer.End);
        gatewayBudget.IsFlooded.Should().BeTrue();
    }

    [Fact]
    public async Task Read_ResetsOfCallsThatWereOpenForAWhile_NeverPauses()
    {
        await SendAsync(CreatePreface());
        for (var i = 0; i < 20; i++)
        {
            var firstStreamId = 1 + (i * 500);
            await SendAsync(CreateFrames(FrameType.Headers, 250, payloadLength: 30, firstStreamId));
            time.Advance(TimeSpan.FromMilliseconds(25));
            await SendAsync(CreateFrames(FrameType.Data, 1, payloadLength: 1));
            time.Advance(TimeSpan.FromMilliseconds(25));
            await SendAsync(CreateFrames(FrameType.ResetStream, 250, payloadLength: 4, firstStreamId));
        }

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_WindowUpdatesForLargeResponses_NeverPauses()
    {
        var responseWriter = new CountingPipeWriter(PipeWriter.Create(Stream.Null), budget);
        await SendAsync(CreatePreface());
        for (var i = 0; i < 5_000; i++)
        {
            await responseWriter.WriteAsync(new byte[4_096]);
            responseWriter.GetMemory(4_096);
            responseWriter.Advance(4_096);
            await responseWriter.FlushAsync();
            await SendAsync(CreateFrames(FrameType.WindowUpdate, 2, payloadLength: 4));
        }

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_AfterTheBudgetRefills_DoesNotPause()
    {
        await SendAsync([.. CreatePreface(), .. CreateFrames(FrameType.Ping, FrameBudget.MaxBurstFrames, payloadLength: 8)]);
        time.Advance(TimeSpan.FromSeconds(1));

        await SendAsync(CreateFrames(FrameType.Ping, FrameBudget.FramesPerSecond, payloadLength: 8));

        pauses.Should().BeEmpty();
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(2, false)]
    public async Task Read_SmallExcesses_AddUpToAFloodUnlessTheBudgetRefills(int quietSeconds, bool isFlooded)
    {
        await SendAsync([.. CreatePreface(), .. CreateFrames(FrameType.Ping, 1_300, payloadLength: 8)]);
        budget.IsFlooded.Should().BeFalse();
        time.Advance(pauses.Single() + TimeSpan.FromSeconds(quietSeconds));

        var pingCount = (quietSeconds * FrameBudget.FramesPerSecond) + 300;
        await SendAsync(CreateFrames(FrameType.Ping, pingCount, payloadLength: 8));

        pauses.Should().HaveCount(2);
        budget.IsFlooded.Should().Be(isFlooded);
    }

    [Fact]
    public async Task Read_ByteByByteWithoutConsuming_CountsEachFrameOnce()
    {
        byte[] bytes = [.. CreatePreface(), .. CreateFrames(FrameType.Ping, 400, payloadLength: 8), .. CreateFrames(FrameType.Headers, 3, payloadLength: 300)];
        foreach (var nextByte in bytes)
        {
            await pipe.Writer.WriteAsync(new[] { nextByte });
            var result = await limiter.ReadAsync();
            // Consume nothing, so that the next read returns the same bytes again.
            limiter.AdvanceTo(result.Buffer.Start, result.Buffer.End);
        }

        await SendAsync(CreateFrames(FrameType.Ping, FrameBudget.MaxBurstFrames - 400, payloadLength: 8));
        pauses.Should().BeEmpty();
        await SendAsync(CreateFrames(FrameType.Ping, 1, payloadLength: 8));

        pauses.Should().ContainSingle();
    }

    private static byte[] CreatePreface() => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray();

    // Builds one frame per stream. The stream ids increase by 2, because clients use only odd stream ids.
    private static byte[] CreateFrames(FrameType type, int count, int payloadLength, int firstStreamId = 1) =>
        [.. Enumerable.Range(0, count).SelectMany(i =>
        {
            var frame = new byte[9 + payloadLength];
            BinaryPrimitives.WriteInt32BigEndian(frame, payloadLength << 8);
            frame[3] = (byte)type;
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), firstStreamId + (2 * i));
            return frame;
        })];

    private static byte[] CreateImmediatelyResetCalls(int firstStreamId, int count) =>
        [.. Enumerable.Range(0, count).SelectMany(i => (byte[])[
            .. CreateFrames(FrameType.Headers, 1, payloadLength: 30, firstStreamId + (2 * i)), .. CreateFrames(FrameType.ResetStream, 1, payloadLength: 4, firstStreamId + (2 * i))])];

    private async Task SendAsync(byte[] bytes)
    {
        await pipe.Writer.WriteAsync(bytes);
        var result = await limiter.ReadAsync();
        result.Buffer.Length.Should().BeGreaterThanOrEqualTo(bytes.Length);
        limiter.AdvanceTo(result.Buffer.End);
    }
}
