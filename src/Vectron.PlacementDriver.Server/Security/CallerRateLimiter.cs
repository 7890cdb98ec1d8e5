using System.Net;
using System.Threading.RateLimiting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Limits the call rate of each identity with a token bucket that holds one second's worth of calls.</summary>
internal sealed class CallerRateLimiter : IDisposable
{
    private readonly PartitionedRateLimiter<object> limiter;

    public CallerRateLimiter(PlacementDriverOptions options) => limiter = PartitionedRateLimiter.Create<object, object>(
        caller => caller switch
        {
            // Never limit other nodes: slowing down Raft would make the whole cluster unavailable.
            Identity { Role: Role.Peer } => RateLimitPartition.GetNoLimiter(caller),
            Identity { Role: Role.Gateway or Role.Operator } => CreateBucket(caller, options.GatewayRateLimit),
            // Workers and anonymous callers.
            _ => CreateBucket(caller, options.WorkerRateLimit),
        });

    /// <summary>Takes a token from the caller's bucket; false if the caller is over its limit.</summary>
    /// <param name="identity">
    /// The caller's identity; null for anonymous callers, which are limited by address instead.
    /// </param>
    /// <param name="address">The caller's address.</param>
    /// <param name="allowsAnonymous">Whether the call allows anonymous access.</param>
    public bool TryAcquire(Identity? identity, IPAddress? address, bool allowsAnonymous)
    {
        using var lease = limiter.AttemptAcquire(GetBucketKey(identity, address ?? IPAddress.None, allowsAnonymous));
        return lease.IsAcquired;
    }

    /// <inheritdoc/>
    public void Dispose() => limiter.Dispose();

    private static object GetBucketKey(Identity? identity, IPAddress address, bool allowsAnonymous)
    {
        if (identity is not null)
        {
            return identity;
        }

        return allowsAnonymous ? new AnonymousEndpointKey(address) : address;
    }

    // A bucket gets a tenth of its tokens every 100 ms. Below ten calls per second, it gets one token at a time.
    private static RateLimitPartition<object> CreateBucket(object caller, int callsPerSecond) =>
        RateLimitPartition.GetTokenBucketLimiter(caller, _ => new TokenBucketRateLimiterOptions
        {
            TokenLimit = callsPerSecond,
            TokensPerPeriod = Math.Max(1, callsPerSecond / 10),
            ReplenishmentPeriod = callsPerSecond < 10 ? TimeSpan.FromSeconds(1.0 / callsPerSecond) : TimeSpan.FromMilliseconds(100),
            AutoReplenishment = true,
        });

    // Each address has a separate bucket for calls that allow anonymous access, such as health checks. Otherwise, calls
    // that are refused for lack of valid credentials could use up the limit, and the health checks would fail.
    private sealed record AnonymousEndpointKey(IPAddress Address);
}
