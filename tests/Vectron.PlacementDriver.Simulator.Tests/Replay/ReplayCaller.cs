using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>Sends calls. Like the recorded clients, it tries one node after another until one answers.</summary>
internal sealed class ReplayCaller(ImmutableArray<string> addresses, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PauseBetweenRounds = TimeSpan.FromMilliseconds(100);

    private readonly long startTimestamp = time.GetTimestamp();
    private int nodeIndex;

    /// <summary>The nodes, in the order of their addresses.</summary>
    public ImmutableArray<DriverEndpoint> Endpoints { get; } =
        [.. addresses.Select(address => new DriverEndpoint(address, time))];

    /// <summary>The number of attempts, including retries, by method and status.</summary>
    public CallCounts Counts { get; } = new();

    /// <summary>Time since the run began.</summary>
    public TimeSpan Elapsed => time.GetElapsedTime(startTimestamp);

    /// <summary>Sends a call, and retries on the other nodes until one answers or the timeout expires.</summary>
    public async Task<Exchange> CallAsync(
        string source,
        PlacementMethod method,
        IMessage request,
        IMessage? recordedResponse,
        CancellationToken cancellationToken)
    {
        var deadline = Elapsed + RetryTimeout;
        for (var attempt = 1; ; attempt++)
        {
            var attemptResult = await CallOnceAsync(Endpoints[nodeIndex], source, method, request, cancellationToken);
            var exchange = attemptResult with { Attempts = attempt, RecordedResponse = recordedResponse };
            if (!IsRetryable(exchange.Status) || Elapsed > deadline)
            {
                return exchange;
            }

            Counts.AddRetry();
            SwitchToNextNode();
            var isEndOfRound = attempt % Endpoints.Length == 0;
            if (isEndOfRound)
            {
                await Task.Delay(PauseBetweenRounds, time, cancellationToken);
            }
        }
    }

    /// <summary>Sends a call once, to one node.</summary>
    public async Task<Exchange> CallOnceAsync(
        DriverEndpoint endpoint,
        string source,
        PlacementMethod method,
        IMessage request,
        CancellationToken cancellationToken)
    {
        var (response, status) = await endpoint.CallAsync(method, request, AttemptTimeout, cancellationToken);
        Counts.Add(method.Name, status.StatusCode);
        return new Exchange
        {
            Source = source,
            Method = method.Name,
            Node = endpoint.Address,
            Request = request,
            Response = response,
            Status = status.StatusCode,
            ErrorDetail = status.Detail,
            CompletedAt = Elapsed,
        };
    }

    /// <summary>Whether a status means that the node was unavailable, so that the call should be retried.</summary>
    public static bool IsRetryable(StatusCode status) => status is StatusCode.Unavailable or StatusCode.Internal
        or StatusCode.DeadlineExceeded or StatusCode.Cancelled;

    public void Dispose()
    {
        foreach (var endpoint in Endpoints)
        {
            endpoint.Dispose();
        }
    }

    private void SwitchToNextNode() => nodeIndex = (nodeIndex + 1) % Endpoints.Length;
}
