using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Sends append requests to a peer in the order in which they were queued, without waiting for responses. The responses
/// arrive in the same order. The stream and all its unanswered appends fail if the connection fails, if the peer
/// refuses an append, or if a response times out. A failed stream resends nothing; its owner must open a new one.
/// </summary>
internal sealed class AppendStream : IDisposable
{
    private const int ChecksPerTimeout = 8;

    private readonly AsyncDuplexStreamingCall<AppendEntriesRequest, AppendEntriesResponse> call;
    private readonly TimeSpan timeout;
    private readonly TimeProvider time;
    private readonly ITimer timeoutTimer;

    // Guards all fields below.
    private readonly Lock sync = new();

    // A request joins both queues. It leaves the first when it is written, and the second when it is answered.
    private readonly Queue<AppendEntriesRequest> unsentRequests = new();
    private readonly Queue<PendingAppend> pendingAppends = new();

    // Set by the SendAsync call that starts the write loop, and cleared when that loop runs out of requests.
    private bool isWriting;
    private RpcException? failure;
    private long lastResponseTimestamp;

    /// <summary>Wraps a call that has just been started.</summary>
    /// <param name="call">The call; disposed of with this stream.</param>
    /// <param name="timeout">
    /// How long to wait for each response. The wait starts when the append is queued or when the previous response
    /// arrives, whichever is later.
    /// </param>
    /// <param name="time">The clock for the timeout.</param>
    public AppendStream(
        AsyncDuplexStreamingCall<AppendEntriesRequest, AppendEntriesResponse> call, TimeSpan timeout, TimeProvider time)
    {
        this.call = call;
        this.timeout = timeout;
        this.time = time;
        timeoutTimer = time.CreateTimer(
            static stream => ((AppendStream)stream!).FailIfTimedOut(),
            state: this,
            dueTime: timeout,
            period: timeout / ChecksPerTimeout);
        _ = ReadResponsesAsync();
    }

    /// <summary>Whether the stream has failed and can no longer be used.</summary>
    public bool HasFailed => Volatile.Read(ref failure) is not null;

    /// <summary>Whether every append has been answered.</summary>
    public bool IsIdle
    {
        get
        {
            lock (sync)
            {
                return pendingAppends.Count == 0;
            }
        }
    }

    /// <summary>
    /// Sends a request after all earlier requests. If no other request is being written, this request is sent at once,
    /// on the caller's thread.
    /// </summary>
    /// <exception cref="RpcException">The stream failed before or while the request was in flight.</exception>
    public Task<AppendEntriesResponse> SendAsync(AppendEntriesRequest request)
    {
        var completion = new TaskCompletionSource<AppendEntriesResponse>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (sync)
        {
            if (failure is not null)
            {
                return Task.FromException<AppendEntriesResponse>(failure);
            }

            pendingAppends.Enqueue(new PendingAppend(completion, time.GetTimestamp()));
            unsentRequests.Enqueue(request);
            if (isWriting)
            {
                return completion.Task;
            }

            isWriting = true;
        }

        _ = WriteUnsentRequestsAsync();
        return completion.Task;
    }

    /// <inheritdoc />
    public void Dispose() => Fail(StatusCode.Cancelled, "the connection is closed");

    private async Task WriteUnsentRequestsAsync()
    {
        try
        {
            while (DequeueUnsentOrStopWriting() is { } request)
            {
                await call.RequestStream.WriteAsync(request);
            }
        }
        catch (Exception e)
            when (e is RpcException or IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The call has ended. The task that reads the responses reports why.
        }
        catch (InvalidOperationException e)
        {
            // gRPC has refused the write but left the call open, so the reader would see only a timeout.
            Fail(StatusCode.Internal, e.Message);
        }
    }

    private AppendEntriesRequest? DequeueUnsentOrStopWriting()
    {
        lock (sync)
        {
            if (unsentRequests.TryDequeue(out var next))
            {
                return next;
            }

            isWriting = false;
            return null;
        }
    }

    private async Task ReadResponsesAsync()
    {
        try
        {
            while (await call.ResponseStream.MoveNext(CancellationToken.None))
            {
                var answeredAppend = DequeuePendingAppend();
                answeredAppend.Completion.SetResult(call.ResponseStream.Current);
            }

            Fail(StatusCode.Unavailable, "the peer closed the append stream");
        }
        catch (RpcException e)
        {
            Fail(e);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or OperationCanceledException)
        {
            Fail(StatusCode.Unavailable, e.Message);
        }
    }

    private PendingAppend DequeuePendingAppend()
    {
        lock (sync)
        {
            lastResponseTimestamp = time.GetTimestamp();
            if (!pendingAppends.TryDequeue(out var oldest))
            {
                throw new InvalidOperationException("the peer sent an unexpected answer");
            }

            return oldest;
        }
    }

    private void FailIfTimedOut()
    {
        lock (sync)
        {
            if (!pendingAppends.TryPeek(out var oldest))
            {
                return;
            }

            var waitStartTimestamp = Math.Max(oldest.StartTimestamp, lastResponseTimestamp);
            if (time.GetElapsedTime(waitStartTimestamp) < timeout)
            {
                return;
            }
        }

        Fail(StatusCode.DeadlineExceeded, $"no answer to an append within {timeout.TotalMilliseconds:F0} ms");
    }

    private void Fail(StatusCode code, string detail) => Fail(new RpcException(new Status(code, detail)));

    private void Fail(RpcException reason)
    {
        PendingAppend[] abandoned;
        lock (sync)
        {
            if (failure is not null)
            {
                return;
            }

            failure = reason;
            abandoned = [.. pendingAppends];
            pendingAppends.Clear();
            unsentRequests.Clear();
        }

        timeoutTimer.Dispose();
        foreach (var (completion, _) in abandoned)
        {
            completion.SetException(reason);
            _ = completion.Task.Exception; // Observe the exception, because the caller may have stopped waiting.
        }

        call.Dispose();
    }

    private readonly record struct PendingAppend(TaskCompletionSource<AppendEntriesResponse> Completion, long StartTimestamp);
}
