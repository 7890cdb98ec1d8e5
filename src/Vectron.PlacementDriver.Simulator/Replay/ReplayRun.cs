using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>
/// Plays a recording against a driver, one call at a time and in the recorded order. A call may depend on earlier
/// calls, and its answer is checked against all earlier answers.
/// </summary>
internal sealed class ReplayRun(ReplayOptions options, TimeProvider time)
{
    private readonly ContractInspector inspector = new(ContractChecks.ForSequentialCalls(options.UnimplementedAllowed));
    private readonly WorkerIdMap ids = new();

    /// <summary>Plays all calls, then checks the final state on every node.</summary>
    /// <param name="calls">The recording.</param>
    /// <param name="progress">Receives the number of calls played.</param>
    /// <param name="cancellationToken">Stops the run.</param>
    /// <exception cref="UsedDriverException">The driver already knows workers or collections.</exception>
    public async Task<ReplayReport> RunAsync(
        ImmutableArray<TraceCall> calls, IProgress<int>? progress, CancellationToken cancellationToken)
    {
        using var caller = new ReplayCaller(options, time);
        await RefuseUsedDriverAsync(caller, cancellationToken);
        for (var i = 0; i < calls.Length; i++)
        {
            await WaitForAsync(calls[i].At - calls[0].At, caller, cancellationToken);
            await PlayAsync(calls[i], caller, cancellationToken);
            progress?.Report(i + 1);
        }

        var unavailableNodes = await new FinalProbe(options, caller, inspector).RunAsync(cancellationToken);
        return new ReplayReport
        {
            Played = calls.Length,
            Repetitions = caller.Counts.Repetitions,
            Duration = caller.Elapsed,
            Calls = [.. caller.Counts.All],
            UnavailableNodes = unavailableNodes,
            Breaches = inspector.Breaches,
            States = [],
        };
    }

    private static async Task RefuseUsedDriverAsync(ReplayCaller caller, CancellationToken cancellationToken)
    {
        var workers = await AskAsync<ListWorkersResponse>("ListWorkers", new ListWorkersRequest());
        var collections = await AskAsync<ListCollectionsResponse>("ListCollections", new ListCollectionsRequest());
        if (workers?.Workers.Count > 0 || collections?.Collections.Count > 0)
        {
            throw new UsedDriverException(
                $"the driver already has {workers?.Workers.Count ?? 0} workers and "
                + $"{collections?.Collections.Count ?? 0} collections; a replay needs an empty driver");
        }

        async Task<T?> AskAsync<T>(string method, Google.Protobuf.IMessage request)
            where T : class
        {
            var exchange = await caller
                .CallAsync("before the first line", PlacementMethod.Find(method)!, request, null, cancellationToken);
            return exchange.Response as T;
        }
    }

    private async Task WaitForAsync(TimeSpan recorded, ReplayCaller caller, CancellationToken cancellationToken)
    {
        if (options.Speed is { } speed && recorded / speed - caller.Elapsed is var wait && wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, time, cancellationToken);
        }
    }

    private async Task PlayAsync(TraceCall call, ReplayCaller caller, CancellationToken cancellationToken)
    {
        var request = ids.Translate(call.Request);
        var source = $"line {call.Line}, {call.Client}";
        var exchange = await caller.CallAsync(source, call.Method, request, call.Response, cancellationToken);
        inspector.Examine(exchange);
        ids.Learn(call.Response as RegisterWorkerResponse, exchange.Response as RegisterWorkerResponse);
        if (options.Route != ReplayRoute.Each || !call.Method.IsRead)
        {
            return;
        }

        foreach (var endpoint in caller.Endpoints.Where(endpoint => endpoint.Address != exchange.Node))
        {
            var other = await caller.CallOnceAsync(endpoint, source, call.Method, request, cancellationToken);
            // A node may be down while the others serve. If it does answer, the answer must be correct.
            if (!ReplayCaller.IsRetryable(other.Status))
            {
                inspector.Examine(other with { Recorded = call.Response });
            }
        }
    }
}
