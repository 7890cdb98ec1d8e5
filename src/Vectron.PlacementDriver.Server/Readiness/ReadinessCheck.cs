using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Vectron.PlacementDriver.Server.Readiness;

/// <summary>Reports the result of <see cref="ReadinessChecker"/> to the gRPC health service.</summary>
internal sealed class ReadinessCheck(ReadinessChecker readiness) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var failure = await readiness.FindFailureAsync(cancellationToken);
        return failure is null ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy(failure.Reason);
    }
}
