using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>
/// Refuses calls that would wait too long. It runs as early as possible, before routing and before the request is read.
/// <see cref="Rpc.Calls.RpcInterceptor"/> counts the admitted calls.
/// </summary>
internal sealed class LoadSheddingMiddleware
{
    private readonly AdmissionLimiters limiters;
    private readonly IReplicationHost replication;

    public LoadSheddingMiddleware(AdmissionLimiters limiters, IReplicationHost replication, IMeterFactory meters)
    {
        this.limiters = limiters;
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
        var refusal = rule?.Limiter.RefuseIfOverLimit(rule.IsBulk);
        if (refusal is null)
        {
            return next(context);
        }

        if (rule!.IsHeartbeat)
        {
            replication.BufferedHeartbeats.RecordRefusal(replication.NowUnixMs);
        }

        RefusalResponse.WriteGrpc(context.Response, refusal);
        return Task.CompletedTask;
    }

    private static Measurement<long> MeasureRefusals(AdmissionLimiter limiter)
    {
        var kindTag = new KeyValuePair<string, object?>("what", limiter.CallKind);
        return new Measurement<long>(limiter.RefusedCount, kindTag);
    }
}
