using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>
/// Plays a recording against a driver, one call at a time and in the recorded order. A call may depend on earlier
/// calls, and its response is checked against all earlier responses.
/// </summary>
internal sealed class ReplayRun(ReplayOptions options, TimeProvider time)
{
    private readonly ContractInspector inspector = new(ContractChecks.ForSequentialCalls(options.OptionalMethods));
    private readonly WorkerIdMap workerIds = new();

    /// <summary>Plays all calls, then checks the final state on every node.</summary>
    /// <param name="calls">The recording.</param>
    /// <param name="progress">Receives the number of calls played.</param>
    /// <param name="cancellationToken">Stops the run.</param>
    /// <exception cref="DriverNotEmptyException">The driver already has workers or collections.</exception>
    public async Task<ReplayReport> RunAsync(
        ImmutableArray<TraceCall> calls, IProgress<int>? progress, CancellationToken cancellationToken)
    {
        using var caller = new ReplayCaller(options, time);
        await EnsureDriverIsEmptyAsync(caller, cancellationToken);
        for (var i = 0; i < calls.Length; i++)
        {
            var recordedOffset = calls[i].At - calls[0].At;
            await WaitUntilDueAsync(recordedOffset, caller, cancellationToken);
            await PlayAsync(calls[i], caller, cancellationToken);
            progress?.Report(i + 1);
        }

        var unavailableNodes = await new FinalProbe(options, caller, inspector).RunAsync(cancellationToken);
        return new ReplayReport
        {
            PlayedCalls = calls.Length,
            Retries = caller.Counts.Retries,
            Duration = caller.Elapsed,
            Calls = [.. caller.Counts.All],
            UnavailableNodes = unavailableNodes,
            Breaches = inspector.Breaches,
            NodeStates = [],
        };
    }

    private static async Task EnsureDriverIsEmptyAsync(ReplayCaller caller, CancellationToken cancellationToken)
    {
        var workers = await QueryAsync<ListWorkersResponse>("ListWorkers", new ListWorkersRequest());
        var collections = await QueryAsync<ListCollectionsResponse>("ListCollections", new ListCollectionsRequest());
        var workerCount = workers?.Workers.Count ?? 0;
        var collectionCount = collections?.Collections.Count ?? 0;
        if (workerCount > 0 || collectionCount > 0)
        {
            throw new DriverNotEmptyException(
                $"the driver already has {Plural.Of(workerCount, "worker")} and "
                + $"{Plural.Of(collectionCount, "collection")}; a replay needs an empty driver");
        }

        // Returns null if the call failed.
        async Task<T?> QueryAsync<T>(string methodName, IMessage request)
            where T : class
        {
            var method = PlacementMethod.Find(methodName)!;
            var exchange = await caller
                .CallAsync("before the replay", method, request, recordedResponse: null, cancellationToken);
            return exchange.Response as T;
        }
    }

    private async Task WaitUntilDueAsync(TimeSpan recordedOffset, ReplayCaller caller, CancellationToken cancellationToken)
    {
        // Without a speed, the replay makes no pauses.
        if (options.Speed is not { } speed)
        {
            return;
        }

        var wait = (recordedOffset / speed) - caller.Elapsed;
        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, time, cancellationToken);
        }
    }

    private async Task PlayAsync(TraceCall call, ReplayCaller caller, CancellationToken cancellationToken)
    {
        var request = workerIds.Translate(call.Request);
        var source = $"line {call.Line}, {call.Client}";
        var exchange = await caller.CallAsync(source, call.Method, request, call.Response, cancellationToken);
        inspector.Inspect(exchange);
        if (call.Response is RegisterWorkerResponse recorded && exchange.Response is RegisterWorkerResponse current)
        {
            workerIds.AddMapping(recorded, current);
        }

        var goesToEveryNode = options.Route == ReplayRoute.Each && call.Method.IsReadOnly;
        if (!goesToEveryNode)
        {
            return;
        }

        foreach (var endpoint in caller.Endpoints.Where(endpoint => endpoint.Address != exchange.Node))
        {
            var otherExchange = await caller.CallOnceAsync(endpoint, source, call.Method, request, cancellationToken);
            // A node may be down while the others are available. If the node responds, the response must be correct.
            if (!ReplayCaller.IsRetryable(otherExchange.Status))
            {
                inspector.Inspect(otherExchange with { RecordedResponse = call.Response });
            }
        }
    }
}
