using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>Wraps a driver client. Counts retries and failures, and runs the contract checks on every response.</summary>
/// <remarks>If there is a <see cref="ProbingClient"/>, it sends the calls in place of the client library.</remarks>
internal sealed class CheckedDriverClient(
    string source, PlacementDriverClient client, RunCounters counters, ContractInspector inspector, TimeProvider time,
    ProbingClient? probingClient = null)
{
    private readonly long startTimestamp = time.GetTimestamp();

    /// <summary>The client used to make the calls.</summary>
    public PlacementDriverClient Client => client;

    /// <summary>Makes a call.</summary>
    /// <returns>
    /// The response and the latency, or null if the call failed after all retries. Failures are counted.
    /// </returns>
    public async Task<(TResponse Response, TimeSpan Latency)?> CallAsync<TRequest, TResponse>(
        string method,
        TRequest request,
        Func<TRequest, PlacementCallOptions?, CancellationToken, Task<PlacementAnswer<TResponse>>> call,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage
        where TResponse : class, IMessage
    {
        var (response, _, latency) = await TryCallAsync(method, request, call, cancellationToken);
        return response is null ? null : (response, latency);
    }

    /// <summary>Makes a call that may be refused.</summary>
    /// <param name="method">The RPC's name.</param>
    /// <param name="request">The request.</param>
    /// <param name="call">Sends the request.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="allowedStatus">An expected error status, which is not counted as a failure.</param>
    /// <param name="beforeCheck">
    /// Runs before the response is checked, to fetch information that the checks need. If it returns false, the
    /// response is treated as lost.
    /// </param>
    /// <returns>The response (null if the call failed after all retries), the status and the latency.</returns>
    public async Task<(TResponse? Response, StatusCode Status, TimeSpan Latency)> TryCallAsync<TRequest, TResponse>(
        string method,
        TRequest request,
        Func<TRequest, PlacementCallOptions?, CancellationToken, Task<PlacementAnswer<TResponse>>> call,
        CancellationToken cancellationToken,
        StatusCode? allowedStatus = null,
        Func<TResponse, Task<bool>>? beforeCheck = null)
        where TRequest : class, IMessage
        where TResponse : class, IMessage
    {
        var deletionCount = inspector.DeletionCount;
        var callStartTimestamp = time.GetTimestamp();
        try
        {
            var (result, isStale) = probingClient is null
                ? (await call(request, null, cancellationToken), false)
                : await probingClient.CallAsync<TResponse>(method, request, cancellationToken);
            var latency = time.GetElapsedTime(callStartTimestamp);
            counters.CountAttempts(result.Attempts);

            // The checks hold only for up-to-date answers.
            if (isStale || !await TryPrepareCheckAsync(beforeCheck, result.Value))
            {
                return (null, StatusCode.Unknown, latency);
            }

            inspector.Inspect(new Exchange
            {
                Source = source,
                Method = method,
                Node = result.Node,
                Request = request,
                Response = result.Value,
                Attempts = result.Attempts,
                CompletedAt = time.GetElapsedTime(startTimestamp),
                DeletionCountAtSend = deletionCount,
            });
            return (result.Value, StatusCode.OK, latency);
        }
        catch (PlacementDriverException failure)
        {
            counters.CountAttempts(failure.Attempts);
            return RecordFailure(failure.StatusCode);
        }
        catch (RpcException failure)
        {
            return RecordFailure(failure.StatusCode);
        }

        (TResponse?, StatusCode, TimeSpan) RecordFailure(StatusCode status)
        {
            if (status != allowedStatus)
            {
                counters.CountError(method, status);
            }

            return (null, status, time.GetElapsedTime(callStartTimestamp));
        }
    }

    private static Task<bool> TryPrepareCheckAsync<T>(Func<T, Task<bool>>? beforeCheck, T response) =>
        beforeCheck is null ? Task.FromResult(true) : beforeCheck(response);
}
