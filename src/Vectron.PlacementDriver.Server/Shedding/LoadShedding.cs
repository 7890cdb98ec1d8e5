using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>
/// Refuses calls that would have to wait too long, as early as possible: before a call is routed and its message read.
/// <see cref="Rpc.RpcInterceptor"/> counts the calls that come in.
/// </summary>
internal sealed class LoadShedding
{
    private readonly AdmissionLimiters limiters;

    public LoadShedding(AdmissionLimiters limiters, IMeterFactory meters)
    {
        this.limiters = limiters;
        meters.Create(ServerMetrics.MeterName).CreateObservableCounter(
            "vectron.pd.rpc.shed",
            () => limiters.All.Select(static limiter => new Measurement<long>(limiter.Refused, new KeyValuePair<string, object?>("what", limiter.What))),
            "{call}",
            "Calls refused because they would have waited too long, by kind: reads or writes.");
    }

    /// <summary>Passes a call on, or answers it.</summary>
    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (!limiters.IsShedding
            || limiters.Find(context.Request.Path.Value ?? "") is not { } rule
            || rule.Limiter.FindRefusal(rule.IsBulk) is not { } refusal)
        {
            return next(context);
        }

        RefusalResponse.Write(context.Response, refusal);
        return Task.CompletedTask;
    }
}
