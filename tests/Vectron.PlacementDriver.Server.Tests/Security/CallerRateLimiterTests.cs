using System.Threading.RateLimiting;
using Vectron.PlacementDriver.Server.Defences.Rates;

namespace Vectron.PlacementDriver.Server.Tests.Security;

public sealed class CallerRateLimiterTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(19)]
    [InlineData(105)]
    [InlineData(9_999_999)]
    public void Bucket_RefillsAtExactlyTheGivenRate(int callsPerSecond)
    {
        var options = CallerRateLimiter.CreateBucketOptions(callsPerSecond);

        options.TokenLimit.Should().Be(callsPerSecond);
        (options.TokensPerPeriod / options.ReplenishmentPeriod.TotalSeconds).Should().Be(callsPerSecond);
    }

    [Fact]
    public void Bucket_RefillsWithoutWaitingForAWholePeriod()
    {
        using var bucket = new TokenBucketRateLimiter(CallerRateLimiter.CreateBucketOptions(int.MaxValue));
        using var allTokens = bucket.AttemptAcquire(int.MaxValue);
        bucket.GetStatistics()!.CurrentAvailablePermits.Should().Be(0);

        bucket.TryReplenish();

        bucket.GetStatistics()!.CurrentAvailablePermits.Should().BePositive();
    }
}
