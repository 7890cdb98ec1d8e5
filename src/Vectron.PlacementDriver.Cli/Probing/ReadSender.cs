using System.Collections.Concurrent;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Sends the reads of <see cref="WorkerProbe"/>, and remembers how each attempt went.</summary>
/// <param name="timeout">The time limit of one read.</param>
/// <param name="time">The clock.</param>
internal sealed class ReadSender(TimeSpan timeout, TimeProvider time)
{
    private const int MaxConnections = 1_000;

    private readonly string missingVectorId = $"vectron-pd-probe-{Guid.NewGuid():N}";
    private readonly ConcurrentBag<ProbeRead> answered = [];
    private readonly ConcurrentDictionary<(ulong WorkerId, ulong ShardId), ProbeFailure> failed = [];
    private readonly ConcurrentBag<ProbeFailure> recovered = [];
    private readonly ConcurrentDictionary<ulong, TimeSpan[]> durations = [];

    /// <summary>The reads that got the answer of a working worker, in any attempt.</summary>
    public IReadOnlyCollection<ProbeRead> Answered => answered;

    /// <summary>The reads whose last attempt failed.</summary>
    public IEnumerable<ProbeFailure> Failed => failed.Values;

    /// <summary>The failures of the reads that were answered in a later attempt.</summary>
    public IReadOnlyCollection<ProbeFailure> Recovered => recovered;

    /// <summary>How long each worker's timed reads took.</summary>
    public IReadOnlyDictionary<ulong, TimeSpan[]> Durations => durations;

    /// <summary>Sends the reads over a new connection to each worker, and returns those that failed.</summary>
    /// <param name="reads">The reads.</param>
    /// <param name="timedReadCount">How many reads follow one by one, if a worker has answered any.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<ProbeFailure[]> SendAllAsync(
        IEnumerable<ProbeRead> reads, int timedReadCount, CancellationToken cancellationToken)
    {
        using var connections = new SemaphoreSlim(MaxConnections);
        List<Task<ProbeFailure?[]>> calls = [];
        foreach (var readsOfWorker in reads.GroupBy(read => read.Worker.WorkerId))
        {
            // Let the answers so far be handled first. Otherwise reads would time out in this process's own queue.
            await Task.Yield();
            await connections.WaitAsync(cancellationToken);
            calls.Add(AskAsync([.. readsOfWorker]));
        }

        return [.. (await Task.WhenAll(calls)).SelectMany(outcomes => outcomes).OfType<ProbeFailure>()];

        async Task<ProbeFailure?[]> AskAsync(ProbeRead[] own)
        {
            try
            {
                using var channel = new WorkerChannel(own[0].Worker.GrpcAddress, timeout);
                var outcomes = await Task.WhenAll(own.Select(read => SendAsync(channel, read, cancellationToken)));
                var lastAnswered = Array.LastIndexOf(outcomes, null);
                if (timedReadCount > 0 && lastAnswered >= 0)
                {
                    var read = own[lastAnswered];
                    outcomes[lastAnswered] = await TimeAsync(channel, read, timedReadCount, cancellationToken);
                }

                return outcomes;
            }
            finally
            {
                connections.Release();
            }
        }
    }

    // Reads that are sent together share a few packets, which often get through even a bad link. Their time also
    // includes connecting.
    private async Task<ProbeFailure?> TimeAsync(
        WorkerChannel channel, ProbeRead read, int count, CancellationToken cancellationToken)
    {
        List<TimeSpan> own = [];
        ProbeFailure? failure = null;
        var firstTimestamp = time.GetTimestamp();
        while (own.Count < ReadLatency.MinReads || (own.Count < count && time.GetElapsedTime(firstTimestamp) < timeout))
        {
            var startTimestamp = time.GetTimestamp();
            var hasFailedBefore = failure is not null;
            failure = await SendAsync(channel, read, cancellationToken);

            // A slow worker may miss one deadline. One that misses two in a row may hang, so its times mean nothing.
            if (failure is not null && (hasFailedBefore || !failure.IsUnanswered))
            {
                return failure;
            }

            own.Add(time.GetElapsedTime(startTimestamp));
        }

        durations[read.Worker.WorkerId] = [.. own];
        return failure;
    }

    private async Task<ProbeFailure?> SendAsync(
        WorkerChannel channel, ProbeRead read, CancellationToken cancellationToken)
    {
        if (await CallAsync(channel, read, cancellationToken) is { } failure)
        {
            failed[read.Key] = failure;
            return failure;
        }

        answered.Add(read);
        if (failed.TryRemove(read.Key, out var earlier))
        {
            recovered.Add(earlier);
        }

        return null;
    }

    private async Task<ProbeFailure?> CallAsync(
        WorkerChannel channel, ProbeRead read, CancellationToken cancellationToken)
    {
        var request = new GetVectorRequest
        {
            ShardId = read.Route.ShardId,
            ShardEpoch = read.Route.Epoch,
            Id = missingVectorId,
            LeaseExpiryUnixMs = (time.GetUtcNow() + WorkerProbe.LeaseDuration).ToUnixTimeMilliseconds(),
        };
        try
        {
            var deadline = (time.GetUtcNow() + timeout).UtcDateTime;
            using var call = channel.GetClient().GetVectorAsync(request, null, deadline, cancellationToken);
            await call.ResponseAsync;
            return ProbeFailure.OfAnswer(read, Status.DefaultSuccess);
        }
        catch (RpcException error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return ProbeFailure.Of(read, error, channel.HasConnected);
        }
    }
}
