using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Probing;
using Vectron.PlacementDriver.Simulator.Tests.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// Plays a recording against a driver, one call at a time and in the recorded order. A call may depend on earlier
/// calls, and its response is checked against all earlier responses.
/// </summary>
/// <param name="addresses">The addresses of the driver's nodes.</param>
/// <param name="lookupsPerCollection">How many vectors of each collection are looked up at the end.</param>
internal sealed class ReplayRun(ImmutableArray<string> addresses, int lookupsPerCollection)
{
    private readonly ContractInspector inspector = new(SequentialChecks.Create());
    private readonly WorkerIdMap workerIds = new();

    /// <summary>Plays all calls, then checks the final state on every node.</summary>
    /// <param name="calls">The recording.</param>
    /// <param name="cancellationToken">Stops the run.</param>
    /// <exception cref="DriverNotEmptyException">The driver already has workers or collections.</exception>
    public async Task<ReplayReport> RunAsync(ImmutableArray<TraceCall> calls, CancellationToken cancellationToken)
    {
        using var caller = new ReplayCaller(addresses, TimeProvider.System);
        await EnsureDriverIsEmptyAsync(caller, cancellationToken);
        foreach (var call in calls)
        {
            await PlayAsync(call, caller, cancellationToken);
        }

        var probe = new FinalProbe(caller, inspector, lookupsPerCollection);
        var unavailableNodes = await probe.RunAsync(cancellationToken);
        return new ReplayReport
        {
            PlayedCalls = calls.Length,
            Retries = caller.Counts.Retries,
            Calls = [.. caller.Counts.All],
            UnavailableNodes = unavailableNodes,
            Breaches = inspector.Breaches,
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
                $"a replay needs an empty driver, but it has workers: {workerCount}, collections: {collectionCount}");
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
    }
}
