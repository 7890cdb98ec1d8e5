using System.Net;
using System.Threading.RateLimiting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Limits the call rate of each identity with a token bucket that holds one second's worth of calls.</summary>
internal sealed class RateLimits : IDisposable
{
    private readonly PartitionedRateLimiter<object> limiter;

    public RateLimits(PlacementDriverOptions options) => limiter = PartitionedRateLimiter.Create<object, object>(
        caller => caller switch
        {
            // Never limit other nodes: slowing down Raft would make the whole cluster unavailable.
            Identity { Role: Role.Peer } => RateLimitPartition.GetNoLimiter(caller),
            Identity { Role: Role.Gateway or Role.Operator } => Bucket(caller, options.GatewayRateLimit),
            _ => Bucket(caller, options.WorkerRateLimit),
        });

    /// <summary>Takes a token from the caller's bucket; false if the caller is over its limit.</summary>
    /// <param name="identity">
    /// The caller's identity; null for anonymous callers, which share one bucket per address.
    /// </param>
    /// <param name="address">The caller's address.</param>
    /// <param name="isOpen">Whether the call allows anonymous access.</param>
    public bool TryAcquire(Identity? identity, IPAddress? address, bool isOpen)
    {
        var from = address ?? IPAddress.None;
        using var lease = limiter.AttemptAcquire((object?)identity ?? (isOpen ? new OpenCalls(from) : from));
        return lease.IsAcquired;
    }

    /// <inheritdoc/>
    public void Dispose() => limiter.Dispose();

    private static RateLimitPartition<object> Bucket(object caller, int perSecond) =>
        RateLimitPartition.GetTokenBucketLimiter(caller, _ => new TokenBucketRateLimiterOptions
        {
            TokenLimit = perSecond,
            TokensPerPeriod = Math.Max(1, perSecond / 10),
            ReplenishmentPeriod = perSecond < 10 ? TimeSpan.FromSeconds(1.0 / perSecond) : TimeSpan.FromMilliseconds(100),
            AutoReplenishment = true,
        });

    // Open calls have their own bucket, so that refused calls cannot make a health check from the same address fail.
    private sealed record OpenCalls(IPAddress Address);
}
