using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>A rate-limited connection to one worker, which retries failed calls. This class is thread-safe.</summary>
internal sealed class WorkerConnection : IDisposable
{
    private const int MaxAttempts = 3;

    // Higher than the number of shards that are scrubbed in parallel, so that one brief stall of a worker does not
    // make the scrub give up on that worker.
    private const int MaxConsecutiveTimeouts = 16;

    // Workers learn new epochs from the answers to their heartbeats, which they send every five seconds. These retries
    // cover two heartbeats.
    private const int MaxEpochRetries = 22;

    private static readonly TimeSpan EpochRetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly Lock sync = new();
    private readonly WorkerChannel channel;
    private readonly SearchGate gate;
    private readonly ScrubOptions options;
    private readonly TimeProvider time;
    private readonly long startTimestamp;

    // When the rate limit allows the next call, measured from startTimestamp. ReserveSlot advances it under the lock.
    private TimeSpan nextSlot;

    // The timeouts since the last successful call. Concurrent calls update the count atomically.
    private int consecutiveTimeouts;

    /// <summary>Creates the connection object. It connects on the first call.</summary>
    /// <param name="address">The worker's address, as host:port.</param>
    /// <param name="gate">The gate that the connections to all workers share.</param>
    /// <param name="options">The rate and the timeout.</param>
    /// <param name="time">The clock.</param>
    public WorkerConnection(string address, SearchGate gate, ScrubOptions options, TimeProvider time)
    {
        this.gate = gate;
        this.options = options;
        this.time = time;
        startTimestamp = time.GetTimestamp();
        channel = new WorkerChannel(address, options.Timeout);
    }

    /// <summary>Reads a vector.</summary>
    /// <exception cref="RpcException">The last attempt failed.</exception>
    public Task<GetVectorResponse> GetAsync(GetVectorRequest request, CancellationToken cancellationToken)
    {
        return CallWithRetriesAsync(SendAsync, cancellationToken);

        Task<GetVectorResponse> SendAsync() =>
            channel.GetClient().GetVectorAsync(request, CreateOptions(cancellationToken)).ResponseAsync;
    }

    /// <summary>Sends a search through the <see cref="SearchGate"/>.</summary>
    /// <exception cref="RpcException">The last attempt failed.</exception>
    /// <exception cref="OperationCanceledException">
    /// The gate has stopped. If the connection breaks, the gate throws this in place of the <see cref="RpcException"/>,
    /// so a search that may have crashed the worker is not retried.
    /// </exception>
    public Task<SearchResponse> SearchAsync(CopySearch search, CancellationToken cancellationToken)
    {
        return CallWithRetriesAsync(() => gate.RunAsync(search, SendAsync), cancellationToken);

        Task<SearchResponse> SendAsync() =>
            channel.GetClient().SearchAsync(search.ToRequest(), CreateOptions(cancellationToken)).ResponseAsync;
    }

    /// <summary>
    /// Pauses after the worker has refused a shard's epoch, which it may not have learned yet. The time counts from
    /// the start of the scrub, so that many refused shards do not add up to a long wait.
    /// </summary>
    /// <param name="retries">How often the call has been repeated already.</param>
    /// <param name="cancellationToken">Cancels the pause.</param>
    /// <returns>Whether to repeat the call.</returns>
    public async Task<bool> WaitForEpochAsync(int retries, CancellationToken cancellationToken)
    {
        if (retries >= MaxEpochRetries || time.GetElapsedTime(startTimestamp) >= MaxEpochRetries * EpochRetryDelay)
        {
            return false;
        }

        await Task.Delay(EpochRetryDelay, time, cancellationToken);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => channel.Dispose();

    private async Task<T> CallWithRetriesAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref consecutiveTimeouts) >= MaxConsecutiveTimeouts)
        {
            var detail = $"the worker's last {MaxConsecutiveTimeouts} calls timed out";
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, detail));
        }

        for (var attempt = 1; ; attempt++)
        {
            var timeUntilSlot = ReserveSlot();
            await Task.Delay(timeUntilSlot, time, cancellationToken);
            try
            {
                var response = await call();
                Volatile.Write(ref consecutiveTimeouts, 0);
                return response;
            }
            catch (RpcException failure) when (failure.StatusCode == StatusCode.DeadlineExceeded)
            {
                Interlocked.Increment(ref consecutiveTimeouts);
                throw;
            }
            catch (RpcException failure) when (attempt < MaxAttempts && MayBeCausedByElection(failure.StatusCode))
            {
                await Task.Delay(RetryDelay, time, cancellationToken);
            }
        }
    }

    private static bool MayBeCausedByElection(StatusCode code) =>
        code is StatusCode.Unavailable or StatusCode.Internal or StatusCode.Unknown;

    private CallOptions CreateOptions(CancellationToken cancellationToken) =>
        new(deadline: (time.GetUtcNow() + options.Timeout).UtcDateTime, cancellationToken: cancellationToken);

    // Reserves the next time slot that the rate limit allows, and returns how long the caller must wait for it. Unused
    // slots do not accumulate.
    private TimeSpan ReserveSlot()
    {
        lock (sync)
        {
            var now = time.GetElapsedTime(startTimestamp);
            var slot = nextSlot > now ? nextSlot : now;
            nextSlot = slot + (TimeSpan.FromSeconds(1) / options.Rate);
            return slot - now;
        }
    }
}
