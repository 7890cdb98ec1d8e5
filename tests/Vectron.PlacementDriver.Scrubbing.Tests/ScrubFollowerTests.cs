using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests what <c>scrub --follow</c> does when the driver refuses it.</summary>
public sealed class ScrubFollowerTests
{
    // Each letter is the answer in one round, a minute after the last: a for accepted, r for refused.
    // The last letter repeats.
    [Theory]
    [InlineData("r", StatusCode.Unauthenticated, 1)]
    [InlineData("r", StatusCode.PermissionDenied, 1)]
    [InlineData("ar", StatusCode.Unauthenticated, 7)]
    [InlineData("arrrrar", StatusCode.Unauthenticated, 12)]
    [InlineData("arrrrar", StatusCode.PermissionDenied, 12)]
    public async Task Follower_EndsIfItIsRefusedFromTheStartOrForFiveMinutes(string answers, StatusCode refusal, int expectedCalls)
    {
        var driver = new ScriptedDriver(answers, refusal);
        await using var app = await StartAsync(driver);
        await using var client = Connect(app);
        var time = new CallClock(driver);
        var follower = new ScrubFollower(client, new ScrubOptions(1, 1, TimeSpan.FromMinutes(1), DryRun: false), new ScrubLog(asJson: true, time), time);

        var failure = await Assert.ThrowsAsync<PlacementDriverException>(() => follower.RunAsync(collection: null, CancellationToken.None));

        (failure.StatusCode, driver.CallCount).Should().Be((refusal, expectedCalls));
    }

    [Fact]
    public async Task Search_WithoutAFreshListOfNeededWorkers_IsNotAllowed()
    {
        await using var app = await StartAsync(new ScriptedDriver("ar", StatusCode.PermissionDenied));
        await using var client = Connect(app);
        var time = new ScrubClock();
        var needed = new NeededWorkerList(client, time);
        var search = new CopySearch(new(), new(), [1], 1);
        await needed.RefreshAsync(CancellationToken.None);
        (await needed.AllowsAsync(search, CancellationToken.None)).Should().BeTrue("the list is still fresh");

        time.Skip(TimeSpan.FromSeconds(1));

        (await needed.AllowsAsync(search, CancellationToken.None)).Should().BeFalse();
    }

    [Fact]
    public async Task Search_RightAfterTheBoot_StillNeedsTheListOfNeededWorkers()
    {
        await using var app = await StartAsync(new ScriptedDriver("r", StatusCode.PermissionDenied));
        await using var client = Connect(app);
        var needed = new NeededWorkerList(client, new ManualClock { Seconds = 0 });

        (await needed.AllowsAsync(new CopySearch(new(), new(), [1], 1), CancellationToken.None)).Should().BeFalse();
    }

    private static PlacementDriverClient Connect(WebApplication app) => new(new PlacementDriverClientOptions
    {
        Addresses = [new Uri(app.Urls.Single()).Authority],
        CallTimeout = TimeSpan.FromMinutes(1),

        // A repeated attempt would use up an answer of the script.
        AttemptTimeout = TimeSpan.FromMinutes(1),
    });

    private static async Task<WebApplication> StartAsync(ScriptedDriver driver)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(driver).AddGrpc();
        var app = builder.Build();
        app.MapGrpcService<ScriptedDriver>();
        await app.StartAsync();
        return app;
    }

    private sealed class ScriptedDriver(string answers, StatusCode refusal) : WorkerService.WorkerServiceBase
    {
        public int CallCount { get; private set; }

        public override Task<DescribeCopiesResponse> DescribeCopies(
            DescribeCopiesRequest request, ServerCallContext context)
        {
            // Each round begins by asking for the needed workers. Only that call follows the script.
            var isRefused = request.NeededWorkers && answers[Math.Min(CallCount++, answers.Length - 1)] == 'r';
            return isRefused
                ? throw new RpcException(new Status(refusal, "refused"))
                : Task.FromResult(new DescribeCopiesResponse());
        }
    }

    /// <summary>A clock that advances by a minute with each call. Its timers fire at once.</summary>
    private sealed class CallClock(ScriptedDriver driver) : TimeProvider
    {
        public override long GetTimestamp() => 60 * driver.CallCount * TimestampFrequency;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
