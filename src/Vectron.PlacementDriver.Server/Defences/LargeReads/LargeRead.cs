using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>
/// A call whose cost grows with the cluster. It works in steps: it takes a turn, computes a part of its answer without
/// waiting for anything, and sends that part. Sending ends the turn.
/// </summary>
internal sealed class LargeRead(
    HttpContext context,
    ClientConnection connection,
    TurnScheduler turns,
    StalledReaders stalledReaders,
    HeavyCallers heavyCallers)
{
    // A shared answer is copied to each caller in chunks of this size.
    private const int ChunkBytes = 64 * 1024;

    // A smaller end of an answer is left to Kestrel, which sends it together with the trailers.
    private const int MinFlushBytes = 16 * 1024;

    // Each large answer on its way counts as at least this much. So at most 64 of them share the network, and those
    // finish in time even if it is too slow for all.
    private const long MinSendingBytes = TurnScheduler.MaxSendingBytes / 64;

    // About what it costs to copy bytes to a socket.
    private const int SentBytesPerMicrosecond = 500;

    // A reader that takes longer for one write has stalled, and no longer holds up the others.
    private static readonly TimeSpan StallTime = TimeSpan.FromMilliseconds(500);

    // Slow readers must not hold up the others for long either, even if they keep reading.
    private static readonly TimeSpan MaxSendingTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(1);

    private readonly string method = HeavyCallers.GetMethod(context);
    private TurnScheduler.GrantedTurn? turn;

    // What this call has added to the scheduler's bytes.
    private long sendingBytes;
    private long sendingSinceTimestamp;

    private (PipeWriter Output, ImmutableArray<byte[]> Parts)? sharedAnswer;

    /// <summary>Waits for a turn, unless this call has one.</summary>
    /// <exception cref="OperationCanceledException">The caller has gone.</exception>
    public async ValueTask TakeTurnAsync(CancellationToken cancellationToken)
    {
        var startTimestamp = TimeProvider.System.GetTimestamp();
        turn ??= await turns.WaitAsync(method, connection, cancellationToken);
        if (TimeProvider.System.GetElapsedTime(startTimestamp) > LongWait)
        {
            heavyCallers.LogIfDue("delays large reads");
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Ends the turn, if this call has one.</summary>
    /// <param name="answerBytes">The size of what the turn has produced.</param>
    public void EndTurn(long answerBytes = 0)
    {
        if (turn is not { } ended)
        {
            return;
        }

        turn = null;
        var sendingCost = TimeSpan.FromMicroseconds(answerBytes / SentBytesPerMicrosecond);
        heavyCallers.AddCost(context, turns.End(ended, sendingCost));
    }

    /// <summary>Sends a message of a stream.</summary>
    public Task SendAsync<T>(IServerStreamWriter<T> output, T message, CancellationToken cancellationToken)
        where T : IMessage => SendAsync(output.WriteAsync(message, cancellationToken), message.CalculateSize());

    /// <summary>Ends the turn, and waits for a write that has buffered the given number of bytes.</summary>
    public async Task SendAsync(Task write, long bytes)
    {
        BeginSending(bytes, bufferedBytes: bytes);
        try
        {
            await WaitForReaderAsync(write, bytes);
        }
        finally
        {
            EndSending();
        }
    }

    /// <summary>
    /// Answers a unary call with encoded parts that all callers share, and discards the message that its handler
    /// returns. The gRPC library would copy the whole answer for each caller.
    /// </summary>
    public async Task AnswerWithAsync(ImmutableArray<byte[]> parts)
    {
        // Once the headers are final, the library puts the call's status into the trailers.
        await context.Response.StartAsync();
        sharedAnswer = (context.Response.BodyWriter, parts);
        context.Response.Body = Stream.Null;
    }

    /// <summary>Sends what the handler has produced in its last turn.</summary>
    public async Task FinishAsync()
    {
        if (sharedAnswer is var (output, parts))
        {
            await SendSharedAnswerAsync(output, parts);
            return;
        }

        var body = context.Response.BodyWriter;
        var bytes = turn is not null && body.CanGetUnflushedBytes ? body.UnflushedBytes : 0;
        if (bytes < MinFlushBytes)
        {
            EndTurn(bytes);
            return;
        }

        await SendAsync(body.FlushAsync().AsTask(), bytes);
    }

    // A gRPC message follows a byte that says whether it is compressed, and its length.
    private static void WriteMessagePrefix(PipeWriter output, int length)
    {
        Span<byte> prefix = [0, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], length);
        output.Write(prefix);
    }

    private async Task SendSharedAnswerAsync(PipeWriter output, ImmutableArray<byte[]> parts)
    {
        var length = parts.Sum(part => part.Length);
        BeginSending(length, bufferedBytes: ChunkBytes);
        try
        {
            WriteMessagePrefix(output, length);
            foreach (var part in parts)
            {
                if (output.UnflushedBytes >= ChunkBytes && !await FlushChunkAsync(output))
                {
                    return;
                }

                output.Write(part);
            }

            if (output.UnflushedBytes >= MinFlushBytes)
            {
                await FlushChunkAsync(output);
            }
        }
        finally
        {
            EndSending();
        }
    }

    // Returns false if the caller has gone or its deadline has passed. A status cannot follow half a message, so the
    // stream is then reset.
    private async Task<bool> FlushChunkAsync(PipeWriter output)
    {
        if (TimeProvider.System.GetElapsedTime(sendingSinceTimestamp) > MaxSendingTime)
        {
            EndSending();
        }

        var bytes = output.UnflushedBytes;
        await WaitForReaderAsync(output.FlushAsync().AsTask(), bytes);
        if (!context.RequestAborted.IsCancellationRequested)
        {
            return true;
        }

        StreamReset.Cancel(context);
        return false;
    }

    private void BeginSending(long answerBytes, long bufferedBytes)
    {
        var isSmallList = sharedAnswer is not null && answerBytes <= ChunkBytes;

        // The bytes must count before the next turn can begin.
        sendingBytes = isSmallList ? answerBytes : Math.Max(bufferedBytes, MinSendingBytes);
        sendingSinceTimestamp = TimeProvider.System.GetTimestamp();
        turns.AddSendingBytes(sendingBytes);
        EndTurn(answerBytes);
    }

    private void EndSending()
    {
        turns.AddSendingBytes(-sendingBytes);
        sendingBytes = 0;
    }

    private async Task WaitForReaderAsync(Task write, long bytes)
    {
        await write.WaitAsync(StallTime).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!write.IsCompleted)
        {
            // Even a small write keeps its call and its state alive.
            var heldBytes = Math.Max(bytes, ChunkBytes);
            EndSending();
            stalledReaders.Add(connection, heldBytes);
            await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stalledReaders.Remove(connection, heldBytes);
        }

        await write;
    }
}
