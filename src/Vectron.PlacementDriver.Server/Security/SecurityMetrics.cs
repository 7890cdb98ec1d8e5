using System.Diagnostics.Metrics;
using Grpc.Core;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Metrics at <c>/metrics</c>: refused calls, and when the node's certificate expires.</summary>
internal sealed class SecurityMetrics
{
    private readonly Counter<long> refusedCalls;

    public SecurityMetrics(IMeterFactory meters, Credentials credentials)
    {
        var meter = meters.Create(ServerMetrics.MeterName + ".Security");
        refusedCalls = meter.CreateCounter<long>("vectron_pd_calls_refused", description: "Calls refused by access control, by status.");
        meter.CreateObservableGauge(
            "vectron_pd_certificate_not_after_seconds",
            () => credentials.Current.Tls.CertificateExpiry.ToUnixTimeSeconds(),
            description: "The earliest expiry in this node's certificate chain, in Unix seconds.");
    }

    /// <summary>Counts a refused call.</summary>
    public void RecordRefusal(StatusCode status) => refusedCalls.Add(1, new KeyValuePair<string, object?>("status", status.ToString()));
}
