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

    /// <summary>Makes a call for a caller that does not need the status.</summary>
    /// <returns>
    /// The response and the latency. Null if the call failed after all retries, which is counted, or if its response
    /// cannot be checked.
    /// </returns>
    public async Task<(TResponse Response, TimeSpan Latency)?> CallAsync<TRequest, TResponse>(
        string method,
        TRequest request,
        Func<TRequest, PlacementCallOptions?, CancellationToken, Task<PlacementAnswer<TResponse>>> call,
        CancellationToken cancellationToken)
        where TRequest : class, IMessage
        where TResponse : class, IMessage
    {
        var (response, _, latency) = await CallWithStatusAsync(method, request, call, cancellationToken);
        return response is null ? null : (response, latency);
    }

    /// <summary>Makes a call, checks its response, and also returns its status.</summary>
    /// <param name="method">The RPC's name. A probing client chooses the RPC by this name.</param>
    /// <param name="request">The request.</param>
    /// <param name="call">Sends the request through the client library. Unused if there is a probing client.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="allowedStatus">An expected error status, which is not counted as a failure.</param>
    /// <param name="tryPrepareChecks">
    /// Runs before the response is checked, to fetch information that the checks need. If it returns false, the
    /// response is treated as lost.
    /// </param>
    /// <returns>
    /// The response, the status and the latency. The response is null if the call failed after all retries. A response
    /// that cannot be checked is treated as lost: it is null too, and the status is UNKNOWN.
    /// </returns>
    public async Task<(TResponse? Response, StatusCode Status, TimeSpan Latency)>
        CallWithStatusAsync<TRequest, TResponse>(
        string method,
        TRequest request,
        Func<TRequest, PlacementCallOptions?, CancellationToken, Task<PlacementAnswer<TResponse>>> call,
        CancellationToken cancellationToken,
        StatusCode? allowedStatus = null,
        Func<TResponse, Task<bool>>? tryPrepareChecks = null)
        where TRequest : class, IMessage
        where TResponse : class, IMessage
    {
        var deletionCount = inspector.DeletionCount;
        var callStartTimestamp = time.GetTimestamp();
        try
        {
            var (answer, isStale) = probingClient is null
                ? (Answer: await call(request, null, cancellationToken), IsStale: false)
                : await probingClient.CallAsync<TResponse>(method, request, cancellationToken);
            var latency = time.GetElapsedTime(callStartTimestamp);
            counters.CountRetriesAmong(answer.Attempts);

            // A stale answer comes from a node without a leader, so the checks do not hold for it.
            var canCheck = !isStale && (tryPrepareChecks is null || await tryPrepareChecks(answer.Value));
            if (!canCheck)
            {
                return (Response: null, StatusCode.Unknown, latency);
            }

            inspector.Inspect(new Exchange
            {
                Source = source,
                Method = method,
                Node = answer.Node,
                Request = request,
                Response = answer.Value,
                Attempts = answer.Attempts,
                CompletedAt = time.GetElapsedTime(startTimestamp),
                DeletionCountAtSend = deletionCount,
            });
            return (answer.Value, StatusCode.OK, latency);
        }
        catch (PlacementDriverException failure)
        {
            counters.CountRetriesAmong(failure.Attempts);
            CountUnlessAllowed(method, failure.StatusCode, allowedStatus);
            return (Response: null, failure.StatusCode, time.GetElapsedTime(callStartTimestamp));
        }
        catch (RpcException failure)
        {
            // The probing client fails with this exception, which has no count of attempts.
            CountUnlessAllowed(method, failure.StatusCode, allowedStatus);
            return (Response: null, failure.StatusCode, time.GetElapsedTime(callStartTimestamp));
        }
    }

    private void CountUnlessAllowed(string method, StatusCode status, StatusCode? allowedStatus)
    {
        if (status != allowedStatus)
        {
            counters.CountError(method, status);
        }
    }
}
