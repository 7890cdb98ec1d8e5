using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>Makes calls through a client, counts every answer and runs the contract checks on it.</summary>
internal sealed class DriverCalls(
    string source, PlacementDriverClient client, RunCounters counters, ContractInspector inspector, TimeProvider time)
{
    private readonly long start = time.GetTimestamp();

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
        var (response, _, latency) = await TryAsync(method, request, call, cancellationToken);
        return response is null ? null : (response, latency);
    }

    /// <summary>Makes a call that may be refused.</summary>
    /// <param name="method">The RPC's name.</param>
    /// <param name="request">The request.</param>
    /// <param name="call">Sends the request.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="allowedStatus">A status that counts as a regular answer, not as a failure.</param>
    /// <param name="settle">
    /// Runs before the answer is checked, to fetch information that the checks need. If it returns false, the answer is
    /// treated as lost.
    /// </param>
    /// <returns>The response (null if the call failed after all retries), the status and the latency.</returns>
    public async Task<(TResponse? Response, StatusCode Status, TimeSpan Latency)> TryAsync<TRequest, TResponse>(
        string method,
        TRequest request,
        Func<TRequest, PlacementCallOptions?, CancellationToken, Task<PlacementAnswer<TResponse>>> call,
        CancellationToken cancellationToken,
        StatusCode? allowedStatus = null,
        Func<TResponse, Task<bool>>? settle = null)
        where TRequest : class, IMessage
        where TResponse : class, IMessage
    {
        var retirements = inspector.Retirements;
        var began = time.GetTimestamp();
        try
        {
            var answer = await call(request, null, cancellationToken);
            var latency = time.GetElapsedTime(began);
            counters.CountAttempts(answer.Attempts);
            if (settle is not null && !await settle(answer.Value))
            {
                return (null, StatusCode.Unknown, latency);
            }

            inspector.Examine(new Exchange
            {
                Source = source,
                Method = method,
                Node = answer.Node,
                Request = request,
                Response = answer.Value,
                Attempts = answer.Attempts,
                At = time.GetElapsedTime(start),
                Retirements = retirements,
            });
            return (answer.Value, StatusCode.OK, latency);
        }
        catch (PlacementDriverException failure)
        {
            counters.CountAttempts(failure.Attempts);
            if (failure.StatusCode != allowedStatus)
            {
                counters.CountError(method, failure.StatusCode);
            }

            return (null, failure.StatusCode, time.GetElapsedTime(began));
        }
    }
}
