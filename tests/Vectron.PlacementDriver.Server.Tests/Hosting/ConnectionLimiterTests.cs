using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Server.Defences.Connections;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>
/// The connection limit reserves file descriptors for the node, and reserves some connections for peers and health
/// checks.
/// </summary>
public sealed class ConnectionLimiterTests
{
    [Theory]
    [InlineData(20_000, null, 20_000)]
    [InlineData(20_000, 1_048_576L, 20_000)]
    [InlineData(20_000, 20_000L, 18_000)]
    [InlineData(20_000, 1_024L, 768)]
    [InlineData(100, 1_024L, 100)]
    [InlineData(20_000, 100L, 16)]
    public void ComputeTotalLimit_ReservesFileDescriptorsForTheNode(int configuredLimit, long? fileLimit, int expectedLimit) =>
        ConnectionLimiter.ComputeTotalLimit(configuredLimit, fileLimit).Should().Be(expectedLimit);

    [Fact]
    public void FileLimitParse_ReturnsTheSoftLimitForOpenFiles()
    {
        string[] lines =
        [
            "Limit                     Soft Limit           Hard Limit           Units     ",
            "Max processes             31517                31517                processes ",
            "Max open files            1024                 524288               files     ",
        ];

        FileLimit.Parse(lines).Should().Be(1024);
        FileLimit.Parse(lines.Take(2)).Should().BeNull();
        FileLimit.Parse(["Max open files            unlimited            unlimited            files     "]).Should().BeNull();
    }

    [Fact]
    public async Task ServeAsync_WhenClientsReachTheirLimit_StillServesPeersAndHealthChecks()
    {
        var limiter = new ConnectionLimiter(
            new RefusalLog(TimeProvider.System, NullLogger<RefusalLog>.Instance),
            new LimitRefusalTracker(TimeProvider.System, NullLogger<LimitRefusalTracker>.Instance));
        var closeSignal = new TaskCompletionSource();
        var openConnections = Enumerable.Range(0, 8).Select(_ => ServeAsync(ListenerKind.Clients)).ToArray();

        (await IsServedAsync(ListenerKind.Clients)).Should().BeFalse();
        (await IsServedAsync(ListenerKind.Http)).Should().BeTrue();
        (await IsServedAsync(ListenerKind.Peers)).Should().BeTrue();

        closeSignal.SetResult();
        await Task.WhenAll(openConnections);
        (await IsServedAsync(ListenerKind.Clients)).Should().BeTrue("the earlier client connections have been closed");

        Task ServeAsync(ListenerKind listener) => limiter.ServeAsync(new DefaultConnectionContext(), listener, totalLimit: 10, _ => closeSignal.Task);

        async Task<bool> IsServedAsync(ListenerKind listener)
        {
            var isServed = false;
            await limiter.ServeAsync(new DefaultConnectionContext(), listener, totalLimit: 10, _ =>
            {
                isServed = true;
                return Task.CompletedTask;
            });
            return isServed;
        }
    }
}
