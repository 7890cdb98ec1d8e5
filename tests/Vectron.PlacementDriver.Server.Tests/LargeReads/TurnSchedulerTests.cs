using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Tests.Shedding;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.LargeReads;

public sealed class TurnSchedulerTests : IDisposable
{
    private readonly FakeTimeProvider time = new();
    private readonly ClientConnection connection = TestConnections.Create();
    private readonly TurnScheduler scheduler;

    public TurnSchedulerTests() => scheduler = new TurnScheduler(cores: 0.5, time);

    public void Dispose() => scheduler.Dispose();

    [Fact]
    public async Task ACheapMethod_GetsAsMuchTimeAsACostlyOne()
    {
        var first = await WaitAsync("costly");
        var costly = WaitAsync("costly");
        var cheap = WaitAsync("cheap");
        scheduler.End(first, TimeSpan.FromMilliseconds(95));

        var cheapTurns = 0;
        while (await Task.WhenAny(cheap, costly) == cheap)
        {
            var turn = await cheap;
            cheap = WaitAsync("cheap");
            scheduler.End(turn, TimeSpan.FromMilliseconds(10));
            cheapTurns++;
        }

        cheapTurns.Should().Be(10);
    }

    [Fact]
    public async Task WorkBeyondItsShare_RestsBeforeTheNextTurn()
    {
        // At half a core, this uses up the burst of 2 s, and 0.4 s more.
        scheduler.End(await WaitAsync(), TimeSpan.FromSeconds(1.2));

        var next = WaitAsync();
        time.Advance(TimeSpan.FromMilliseconds(399));
        scheduler.WaitingCount.Should().Be(1);
        time.Advance(TimeSpan.FromMilliseconds(1));

        (await next).Start.Should().Be(TimeSpan.FromMilliseconds(400));
    }

    [Fact]
    public async Task ACallerThatHasGone_GetsNoTurn()
    {
        var first = await WaitAsync();
        using var cancellation = new CancellationTokenSource();
        var gone = scheduler.WaitAsync("method", connection, cancellation.Token).AsTask();
        var next = WaitAsync();

        await cancellation.CancelAsync();
        scheduler.End(first);

        await FluentActions.Awaiting(() => gone).Should().ThrowAsync<OperationCanceledException>();
        await next;
    }

    [Fact]
    public async Task Turns_WaitWhileTooMuchIsOnItsWay()
    {
        scheduler.AddSendingBytes(TurnScheduler.MaxSendingBytes);
        var waiting = WaitAsync();
        scheduler.WaitingCount.Should().Be(1);

        scheduler.AddSendingBytes(-1);

        await waiting;
    }

    private Task<TurnScheduler.GrantedTurn> WaitAsync(string method = "method") =>
        scheduler.WaitAsync(method, connection, CancellationToken.None).AsTask().WaitAsync(Eventually.Limit);
}
