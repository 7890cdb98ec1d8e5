using System.Net;
using System.Threading.RateLimiting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Limits the call rate of each identity with a token bucket that holds one second's worth of calls.</summary>
internal sealed class CallerRateLimiter : IDisposable
{
    private const int MaxRefillsPerSecond = 10;

    // Has a bucket for each key. The key is the caller's Identity, or is made from an anonymous caller's address.
    private readonly PartitionedRateLimiter<object> limiter;

    public CallerRateLimiter(PlacementDriverOptions options) =>
        limiter = PartitionedRateLimiter.Create<object, object>(key => ChooseBucket(key, options));

    /// <summary>Takes a token from the caller's bucket; false if the caller is over its limit.</summary>
    /// <param name="identity">
    /// The caller's identity; null for anonymous callers, which are limited by address instead.
    /// </param>
    /// <param name="address">The caller's address.</param>
    /// <param name="allowsAnonymous">Whether the call allows anonymous access.</param>
    public bool TryAcquire(Identity? identity, IPAddress? address, bool allowsAnonymous)
    {
        address ??= IPAddress.None;
        using var lease = limiter.AttemptAcquire(GetBucketKey(identity, address, allowsAnonymous));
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

        // Calls that allow anonymous access, such as health checks, have a separate bucket. Otherwise, calls that are
        // refused for lack of valid credentials could use up the address's limit, and the health checks would fail.
        return allowsAnonymous ? new AnonymousEndpointKey(address) : address;
    }

    private static RateLimitPartition<object> ChooseBucket(object key, PlacementDriverOptions options) => key switch
    {
        // Never limit other nodes: slowing down Raft would make the whole cluster unavailable.
        Identity { Role: Role.Peer } => RateLimitPartition.GetNoLimiter(key),
        Identity { Role: Role.Gateway or Role.Operator } => CreateBucket(key, options.GatewayRateLimit),
        // Anonymous callers have the same limit as workers.
        _ => CreateBucket(key, options.WorkerRateLimit),
    };

    private static RateLimitPartition<object> CreateBucket(object key, int callsPerSecond) =>
        RateLimitPartition.GetTokenBucketLimiter(key, _ => CreateBucketOptions(callsPerSecond));

    private static TokenBucketRateLimiterOptions CreateBucketOptions(int callsPerSecond)
    {
        // Each refill must add at least one token, so a low rate has fewer refills.
        var refillsPerSecond = Math.Min(callsPerSecond, MaxRefillsPerSecond);
        return new TokenBucketRateLimiterOptions
        {
            TokenLimit = callsPerSecond,
            TokensPerPeriod = callsPerSecond / refillsPerSecond,
            ReplenishmentPeriod = TimeSpan.FromSeconds(1.0 / refillsPerSecond),
            AutoReplenishment = true,
        };
    }

    private sealed record AnonymousEndpointKey(IPAddress Address);
}
