using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Reads;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>Tests which round each caller joins.</summary>
public sealed class RequestCoalescerTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Join_WhileARoundIsInProgress_GetsTheResultOfTheNextRound()
    {
        var started = new SemaphoreSlim(0);
        var proceed = new SemaphoreSlim(0);
        var count = 0;
        var rounds = new RequestCoalescer<int>(async () =>
        {
            var number = Interlocked.Increment(ref count);
            started.Release();
            (await proceed.WaitAsync(Limit)).Should().BeTrue();
            return number;
        });
        var first = rounds.JoinAsync(CancellationToken.None);
        (await started.WaitAsync(Limit)).Should().BeTrue();

        var second = rounds.JoinAsync(CancellationToken.None);
        var third = rounds.JoinAsync(CancellationToken.None);
        proceed.Release(2);

        (await Task.WhenAll(first, second, third).WaitAsync(Limit)).Should().Equal(1, 2, 2);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(16)]
    [InlineData(17)]
    [InlineData(1_000)]
    public async Task Join_ByManyConcurrentCallers_AnswersAllCallers(int callers)
    {
        var rounds = new RequestCoalescer<string>(() => Task.FromResult("answer"), callers => TimeSpan.FromMilliseconds(callers / 16));

        var answers = await Task.WhenAll(Enumerable.Range(0, callers)
            .Select(_ => Task.Run(() => rounds.JoinAsync(CancellationToken.None)))).WaitAsync(Limit);

        answers.Should().HaveCount(callers).And.AllBe("answer");
    }

    [Fact]
    public async Task Join_ByManyCallers_EndsThePauseEarly()
    {
        var count = 0;
        var rounds = new RequestCoalescer<int>(() => Task.FromResult(++count), _ => TimeSpan.FromHours(1), new FakeTimeProvider(), crowd: 3);
        await rounds.JoinAsync(CancellationToken.None).WaitAsync(Limit);

        var answers = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => rounds.JoinAsync(CancellationToken.None))).WaitAsync(Limit);

        answers.Should().Equal(2, 2, 2);
    }

    [Fact]
    public async Task Join_WhenARoundFails_ThrowsAndTheNextRoundStillRuns()
    {
        var count = 0;
        var rounds = new RequestCoalescer<int>(() => ++count == 1
            ? Task.FromException<int>(new InvalidOperationException("the first fails"))
            : Task.FromResult(count));

        var failed = () => rounds.JoinAsync(CancellationToken.None).WaitAsync(Limit);

        await failed.Should().ThrowAsync<InvalidOperationException>();
        (await rounds.JoinAsync(CancellationToken.None).WaitAsync(Limit)).Should().Be(2);
    }

    [Fact]
    public async Task Join_CancelledByOneCaller_DoesNotAffectTheOthers()
    {
        var proceed = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var rounds = new RequestCoalescer<int>(() => proceed.Task);
        using var cancellation = new CancellationTokenSource();
        var cancelledCall = rounds.JoinAsync(cancellation.Token);
        var otherCall = rounds.JoinAsync(CancellationToken.None);

        await cancellation.CancelAsync();

        await ((Func<Task>)(() => cancelledCall)).Should().ThrowAsync<OperationCanceledException>();
        proceed.SetResult(7);
        (await otherCall.WaitAsync(Limit)).Should().Be(7);
    }
}
