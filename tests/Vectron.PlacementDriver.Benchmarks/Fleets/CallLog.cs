using System.Collections.Concurrent;
using System.Diagnostics;
using Grpc.Core;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Records the durations and the failures of one kind of call.</summary>
internal sealed class CallLog(string name)
{
    private readonly ConcurrentQueue<Status> failures = [];
    private volatile ConcurrentQueue<double> phase = [];

    /// <summary>The number of failed calls in all phases.</summary>
    public int FailedCount => failures.Count;

    /// <summary>Describes the failures, with one line for each status code.</summary>
    public IEnumerable<string> DescribeFailures() => failures
        .GroupBy(status => status.StatusCode)
        .Select(group => $"{group.Count()} of the {name} failed with {group.Key}, first: {group.First().Detail}");

    /// <summary>Begins a phase. A call belongs to the phase in which it was sent, however late it ends.</summary>
    /// <returns>The durations in milliseconds. Each is added when its call ends.</returns>
    public IReadOnlyCollection<double> BeginPhase() => phase = [];

    /// <summary>Makes a call, and returns its response, or null if it failed or was cancelled.</summary>
    public async Task<T?> MeasureAsync<T>(
        Func<CallOptions, AsyncUnaryCall<T>> send, CancellationToken cancellationToken)
        where T : class
    {
        var durations = phase;
        var start = Stopwatch.GetTimestamp();
        try
        {
            using var call = send(new CallOptions(cancellationToken: cancellationToken));
            return await call;
        }
        catch (RpcException error)
        {
            if (!cancellationToken.IsCancellationRequested)
            {
                failures.Enqueue(error.Status);
            }

            return null;
        }
        catch (ObjectDisposedException)
        {
            failures.Enqueue(new Status(StatusCode.Unavailable, "the connection was closed"));
            return null;
        }
        finally
        {
            // Unanswered calls count too, or a node that hangs would look fast.
            durations.Enqueue(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }
    }
}
