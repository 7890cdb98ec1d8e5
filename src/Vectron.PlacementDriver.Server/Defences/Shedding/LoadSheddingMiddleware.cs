using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>
/// Under overload, refuses the calls of connections that have more than their share in flight. It runs as early as
/// possible, before routing and before the request is read.
/// <see cref="Rpc.Calls.RpcInterceptor"/> counts the admitted calls.
/// </summary>
internal sealed class LoadSheddingMiddleware
{
    // A flooding client repeats a refused call at once, and those calls would delay all others.
    private static readonly TimeSpan RefusalDelay = TimeSpan.FromMilliseconds(250);

    private readonly AdmissionLimiters limiters;
    private readonly HeavyCallers heavyCallers;
    private readonly LimitRefusalTracker refusals;
    private readonly IReplicationHost replication;

    public LoadSheddingMiddleware(
        AdmissionLimiters limiters, HeavyCallers heavyCallers, LimitRefusalTracker refusals,
        IReplicationHost replication, IMeterFactory meters)
    {
        this.heavyCallers = heavyCallers;
        this.limiters = limiters;
        this.refusals = refusals;
        this.replication = replication;
        meters.Create(ServerMetrics.MeterName).CreateObservableCounter(
            "vectron.pd.rpc.shed",
            () => limiters.All.Select(MeasureRefusals),
            "{call}",
            "Calls refused because they would have waited too long, by kind: reads or writes.");
    }

    /// <summary>Calls the next handler, or refuses the call.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (!limiters.IsShedding)
        {
            return next(context);
        }

        var rule = limiters.FindRule(context.Request.Path.Value ?? "");
        var refusal = rule?.Refuse(rule.FindCounter(context)?.Count ?? 0);
        if (refusal is null)
        {
            return next(context);
        }

        if (rule!.IsHeartbeat)
        {
            replication.BufferedHeartbeats.RecordRefusal(replication.NowUnixMs);
        }

        heavyCallers.Count(context);
        heavyCallers.LogIfDue("refuses calls");
        refusals.Record(NodeLimit.Overload, context);
        RefusalResponse.WriteGrpc(context.Response, refusal);
        return Task.Delay(GetRefusalDelay(context));
    }

    // The caller must get the refusal before its deadline.
    private static TimeSpan GetRefusalDelay(HttpContext context)
    {
        var header = context.Request.Headers.GrpcTimeout;
        var timeout = header.Count == 0 ? null : GrpcTimeout.Parse(header);
        return timeout < 4 * RefusalDelay ? timeout.Value / 4 : RefusalDelay;
    }

    private static Measurement<long> MeasureRefusals(AdmissionLimiter limiter)
    {
        var kindTag = new KeyValuePair<string, object?>("what", limiter.CallKind);
        return new Measurement<long>(limiter.RefusedCount, kindTag);
    }
}
