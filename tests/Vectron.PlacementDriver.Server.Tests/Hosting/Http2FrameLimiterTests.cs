using System.Buffers.Binary;
using System.IO.Pipelines;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Testing.Abuse;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>The limit on HTTP/2 frames that carry no call data. Frames are counted as the server reads them.</summary>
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
        limiter = new Http2FrameLimiter(pipe.Reader, budget, wait =>
        {
            pauses.Add(wait);
            return Task.CompletedTask;
        });
    }

    public static TheoryData<FrameType, int> Costs => new()
    {
        { FrameType.Ping, 1 }, { FrameType.Settings, 1 }, { FrameType.Priority, 1 }, { FrameType.WindowUpdate, 1 },
        { FrameType.Continuation, 1 }, { FrameType.ResetStream, 4 },
    };

    [Theory]
    [MemberData(nameof(Costs))]
    public async Task Read_ControlFrames_PausesBeyondTheBurstLimit(FrameType type, int cost)
    {
        await SendAsync([.. Preface(), .. Frames(type, FrameBudget.Burst / cost, payload: 4)]);
        pauses.Should().BeEmpty();

        await SendAsync(Frames(type, FrameBudget.PerSecond / cost, payload: 4));

        pauses.Should().Equal(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Read_OfCalls_NeverPauses()
    {
        await SendAsync(Preface());
        for (var i = 0; i < 50; i++)
        {
            await SendAsync([.. Frames(FrameType.Headers, 100, payload: 30), .. Frames(FrameType.Data, 100, payload: 20)]);
        }

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_EmptyDataFrames_Pauses()
    {
        await SendAsync([.. Preface(), .. Frames(FrameType.Data, FrameBudget.Burst + 1, payload: 0)]);

        pauses.Should().ContainSingle();
    }

    [Fact]
    public async Task Read_ControlFramesThatFollowAnsweredCalls_NeverPauses()
    {
        await SendAsync(Preface());
        for (var i = 0; i < 5_000; i++)
        {
            budget.RecordAnsweredCall();
            await SendAsync([.. Frames(FrameType.WindowUpdate, 2, payload: 4), .. Frames(FrameType.Ping, 1, payload: 8)]);
        }

        pauses.Should().BeEmpty();
        budget.Answers.Should().Be(5_000);
    }

    [Fact]
    public async Task Read_ResetsAfterAServerStall_AreAllowedUpToTheNumberOfAnsweredCalls()
    {
        await SendAsync(Preface());
        for (var i = 0; i < 1_000; i++)
        {
            budget.RecordAnsweredCall();
        }

        // Everything that the client sent while this node was stalled arrives at once.
        await SendAsync(ExpiredCalls(first: 1, count: 1_000));
        pauses.Should().BeEmpty();

        await SendAsync(ExpiredCalls(first: 2_001, count: 1_000));
        pauses.Should().ContainSingle("each answered call allows only one free reset").Which.Should().BeGreaterThan(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Read_ResetsOfCallsThatWereOpenForAWhile_NeverPauses()
    {
        await SendAsync(Preface());
        for (var i = 0; i < 20; i++)
        {
            var first = 1 + (i * 500);
            await SendAsync(Frames(FrameType.Headers, 250, payload: 30, first));
            time.Advance(TimeSpan.FromMilliseconds(25));
            await SendAsync(Frames(FrameType.Data, 1, payload: 1));
            time.Advance(TimeSpan.FromMilliseconds(25));
            await SendAsync(Frames(FrameType.ResetStream, 250, payload: 4, first));
        }

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_WindowUpdatesForLargeResponses_NeverPauses()
    {
        var responseWriter = new SentMeter(PipeWriter.Create(Stream.Null), budget);
        await SendAsync(Preface());
        for (var i = 0; i < 5_000; i++)
        {
            await responseWriter.WriteAsync(new byte[4_096]);
            responseWriter.GetMemory(4_096);
            responseWriter.Advance(4_096);
            await responseWriter.FlushAsync();
            await SendAsync(Frames(FrameType.WindowUpdate, 2, payload: 4));
        }

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_AfterTheBudgetRefills_DoesNotPause()
    {
        await SendAsync([.. Preface(), .. Frames(FrameType.Ping, FrameBudget.Burst, payload: 8)]);
        time.Advance(TimeSpan.FromSeconds(1));

        await SendAsync(Frames(FrameType.Ping, FrameBudget.PerSecond, payload: 8));

        pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Read_ByteByByteAndExaminedTwice_CountsEachFrameOnce()
    {
        byte[] bytes = [.. Preface(), .. Frames(FrameType.Ping, 400, payload: 8), .. Frames(FrameType.Headers, 3, payload: 300)];
        foreach (var nextByte in bytes)
        {
            await pipe.Writer.WriteAsync(new[] { nextByte });
            var result = await limiter.ReadAsync();
            // Consume nothing, so that the next read returns the same bytes again.
            limiter.AdvanceTo(result.Buffer.Start, result.Buffer.End);
        }

        await SendAsync(Frames(FrameType.Ping, FrameBudget.Burst - 400, payload: 8));
        pauses.Should().BeEmpty();
        await SendAsync(Frames(FrameType.Ping, 1, payload: 8));

        pauses.Should().ContainSingle();
    }

    private static byte[] Preface() => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray();

    // Builds frames on the streams first, first + 2 and so on, because clients use odd stream ids.
    private static byte[] Frames(FrameType type, int count, int payload, int first = 1) =>
        [.. Enumerable.Range(0, count).SelectMany(i =>
        {
            var frame = new byte[9 + payload];
            BinaryPrimitives.WriteInt32BigEndian(frame, payload << 8);
            frame[3] = (byte)type;
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), first + (2 * i));
            return frame;
        })];

    private static byte[] ExpiredCalls(int first, int count) =>
        [.. Enumerable.Range(0, count).SelectMany(i => (byte[])[
            .. Frames(FrameType.Headers, 1, payload: 30, first + (2 * i)), .. Frames(FrameType.ResetStream, 1, payload: 4, first + (2 * i))])];

    private async Task SendAsync(byte[] bytes)
    {
        await pipe.Writer.WriteAsync(bytes);
        var result = await limiter.ReadAsync();
        result.Buffer.Length.Should().BeGreaterThanOrEqualTo(bytes.Length);
        limiter.AdvanceTo(result.Buffer.End);
    }
}
