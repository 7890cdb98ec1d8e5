using System.Net;
using System.Threading.RateLimiting;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Defences.Rates;

/// <summary>Limits the call rate of each identity with a token bucket that holds one second's worth of calls.</summary>
internal sealed class CallerRateLimiter : IDisposable
{
    /// <summary>
    /// The limit of an address's anonymous health checks. A proxy takes a refused check for a node that is down, so the
    /// limit exceeds the 15,000 that the proxies of 30,000 workers send from behind one NAT.
    /// </summary>
    public const int PublicCallsPerSecond = 20_000;

    // Has a bucket for each key. A key has one of three types:
    // - Identity, for an authenticated caller;
    // - PublicCallKey, for an anonymous caller's public calls, which need no credentials (health checks, for example);
    // - IPAddress, for an anonymous caller's other calls, which are refused.
    private readonly PartitionedRateLimiter<object> limiter;

    public CallerRateLimiter(PlacementDriverOptions options) =>
        limiter = PartitionedRateLimiter.Create<object, object>(key => ChooseBucket(key, options));

    /// <summary>Takes a token from the caller's bucket; false if the caller is over its limit.</summary>
    /// <param name="identity">
    /// The caller's identity; null for anonymous callers, which are limited by address instead.
    /// </param>
    /// <param name="address">The caller's address.</param>
    /// <param name="allowsAnonymous">Whether the call is public.</param>
    public bool TryAcquire(Identity? identity, IPAddress? address, bool allowsAnonymous)
    {
        address ??= IPAddress.None;
        using var lease = limiter.AttemptAcquire(GetBucketKey(identity, address, isPublicCall: allowsAnonymous));
        return lease.IsAcquired;
    }

    /// <summary>The error for a caller that is over its limit.</summary>
    public static string DescribeRefusal(Identity? identity) =>
        $"{identity?.ToString() ?? "an anonymous caller"} calls more often than this node allows: "
        + $"reduce the call rate, or raise {NodeLimits.Describe(GetLimit(identity))}";

    /// <summary>The limit that applies to a caller.</summary>
    public static NodeLimit GetLimit(Identity? identity) =>
        identity is null or { Role: Role.Worker or Role.Peer } ? NodeLimit.WorkerRate : NodeLimit.GatewayRate;

    /// <inheritdoc/>
    public void Dispose() => limiter.Dispose();

    private static object GetBucketKey(Identity? identity, IPAddress address, bool isPublicCall)
    {
        if (identity is not null)
        {
            return identity;
        }

        // Public calls have their own bucket, so that refused calls from the same address cannot block health checks.
        return isPublicCall ? new PublicCallKey(address) : address;
    }

    private static RateLimitPartition<object> ChooseBucket(object key, PlacementDriverOptions options) => key switch
    {
        // Never limit other nodes: slowing down Raft would make the whole cluster unavailable.
        Identity { Role: Role.Peer } => RateLimitPartition.GetNoLimiter(key),
        Identity caller when GetLimit(caller) == NodeLimit.GatewayRate => CreateBucket(key, options.GatewayRateLimit),
        PublicCallKey => CreateBucket(key, Math.Max(PublicCallsPerSecond, options.WorkerRateLimit)),
        // The remaining identities, and the refused calls of anonymous callers, have the workers' limit.
        _ => CreateBucket(key, options.WorkerRateLimit),
    };

    private static RateLimitPartition<object> CreateBucket(object key, int callsPerSecond) =>
        RateLimitPartition.GetTokenBucketLimiter(key, _ => CreateBucketOptions(callsPerSecond));

    /// <summary>Describes the bucket for a rate.</summary>
    internal static TokenBucketRateLimiterOptions CreateBucketOptions(int callsPerSecond) => new()
    {
        TokenLimit = callsPerSecond,
        TokensPerPeriod = callsPerSecond,
        ReplenishmentPeriod = TimeSpan.FromSeconds(1),

        // The partitioned limiter refills its buckets ten times a second, in proportion to the time that has passed.
        AutoReplenishment = false,
    };

    private sealed record PublicCallKey(IPAddress Address);
}
