using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Reads;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>Tests how concurrent callers share one execution (a round) of a request.</summary>
public sealed class RequestCoalescerTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Join_WhileARoundIsInProgress_GetsTheResultOfTheNextRound()
    {
        var started = new SemaphoreSlim(0);
        var proceed = new SemaphoreSlim(0);
        var roundCount = 0;
        var coalescer = new RequestCoalescer<int>(async () =>
        {
            var roundNumber = Interlocked.Increment(ref roundCount);
            started.Release();
            (await proceed.WaitAsync(WaitTimeout)).Should().BeTrue();
            return roundNumber;
        });
        var first = coalescer.JoinAsync(CancellationToken.None);
        (await started.WaitAsync(WaitTimeout)).Should().BeTrue();

        var second = coalescer.JoinAsync(CancellationToken.None);
        var third = coalescer.JoinAsync(CancellationToken.None);
        proceed.Release(2);

        (await Task.WhenAll(first, second, third).WaitAsync(WaitTimeout)).Should().Equal(1, 2, 2);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    [InlineData(17)]
    [InlineData(1_000)]
    public async Task Join_ByManyConcurrentCallers_ReturnsTheResultToEveryCaller(int callerCount)
    {
        var coalescer = new RequestCoalescer<string>(() => Task.FromResult("answer"), callerCount => TimeSpan.FromMilliseconds(callerCount / 16));

        var results = await Task.WhenAll(Enumerable.Range(0, callerCount)
            .Select(_ => Task.Run(() => coalescer.JoinAsync(CancellationToken.None)))).WaitAsync(WaitTimeout);

        results.Should().HaveCount(callerCount).And.AllBe("answer");
    }

    [Fact]
    public async Task Join_WhenEnoughCallersWait_EndsThePauseBetweenRoundsEarly()
    {
        var roundCount = 0;
        var coalescer = new RequestCoalescer<int>(
            () => Task.FromResult(++roundCount), _ => TimeSpan.FromHours(1), new FakeTimeProvider(),
            callersThatEndPause: 3);
        await coalescer.JoinAsync(CancellationToken.None).WaitAsync(WaitTimeout);

        var results = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => coalescer.JoinAsync(CancellationToken.None))).WaitAsync(WaitTimeout);

        results.Should().Equal(2, 2, 2);
    }

    [Fact]
    public async Task Join_WhenARoundFails_ThrowsAndTheNextRoundStillRuns()
    {
        var roundCount = 0;
        var coalescer = new RequestCoalescer<int>(() => ++roundCount == 1
            ? Task.FromException<int>(new InvalidOperationException("the first round fails"))
            : Task.FromResult(roundCount));

        var join = () => coalescer.JoinAsync(CancellationToken.None).WaitAsync(WaitTimeout);

        await join.Should().ThrowAsync<InvalidOperationException>();
        (await coalescer.JoinAsync(CancellationToken.None).WaitAsync(WaitTimeout)).Should().Be(2);
    }

    [Fact]
    public async Task Join_CancelledByOneCaller_DoesNotAffectTheOthers()
    {
        var proceed = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var coalescer = new RequestCoalescer<int>(() => proceed.Task);
        using var cancellation = new CancellationTokenSource();
        var cancelledCall = coalescer.JoinAsync(cancellation.Token);
        var otherCall = coalescer.JoinAsync(CancellationToken.None);

        await cancellation.CancelAsync();

        await ((Func<Task>)(() => cancelledCall)).Should().ThrowAsync<OperationCanceledException>();
        proceed.SetResult(7);
        (await otherCall.WaitAsync(WaitTimeout)).Should().Be(7);
    }
}
