using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests that searches take turns, and what counts as a break.</summary>
public sealed class SearchGateTests
{
    private static readonly CopySearch Search = new(new(), new(), [1], 1);

    private readonly FakeTimeProvider time = new();
    private readonly TaskCompletionSource<int> firstAnswer = new();

    [Fact]
    public async Task Search_WithoutAnAnswer_HoldsUpTheNextForOneSecond()
    {
        using var gate = new SearchGate(time, CancellationToken.None);
        var first = gate.RunAsync(Search, () => firstAnswer.Task);
        var second = gate.RunAsync(Search, () => Task.FromResult(time.GetUtcNow()));

        time.Advance(TimeSpan.FromSeconds(1));

        (await second).Should().Be(time.Start.AddSeconds(1));
        firstAnswer.SetResult(1);
        (await first).Should().Be(1);
    }

    [Theory]
    [InlineData(StatusCode.Unavailable, true, true)]
    [InlineData(StatusCode.Cancelled, true, true)]
    [InlineData(StatusCode.DeadlineExceeded, true, false)]
    [InlineData(StatusCode.Unavailable, false, false)]
    [InlineData(StatusCode.Unknown, false, false)]
    public async Task Failure_StopsTheWaitingSearches_OnlyIfItIsABreak(StatusCode code, bool hasIoError, bool isBreak)
    {
        using var gate = new SearchGate(time, CancellationToken.None);
        var wasSent = false;
        var first = gate.RunAsync(Search, () => firstAnswer.Task);
        var second = gate.RunAsync(Search, () => Task.FromResult(wasSent = true));

        firstAnswer.SetException(new RpcException(new Status(code, "", hasIoError ? new IOException() : null)));

        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(first, second));
        (gate.Breaks.Count > 0, wasSent).Should().Be((isBreak, !isBreak));
    }

    [Fact]
    public async Task Break_OfASlowSearch_DoesNotHideTheBreakOfTheNext()
    {
        using var gate = new SearchGate(time, CancellationToken.None);
        var (secondSent, secondAnswer) = (new TaskCompletionSource(), new TaskCompletionSource<int>());
        var failure = new RpcException(new Status(StatusCode.Unavailable, "", new IOException()));
        var first = gate.RunAsync(Search, () => firstAnswer.Task);
        var second = gate.RunAsync(Search with { K = 2 }, () =>
        {
            secondSent.SetResult();
            return secondAnswer.Task.WaitAsync(gate.Stopped);
        });
        time.Advance(TimeSpan.FromSeconds(1));
        await secondSent.Task;

        firstAnswer.SetException(failure);
        await Eventually.TrueAsync(() => gate.Breaks.Count == 1);
        secondAnswer.SetException(failure);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(first, second));
        gate.Breaks.Select(search => search.K).Should().Equal(1, 2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Forwarder_OfAStoppedWorker_CausesNoBreak(bool isSearchOnly)
    {
        using var forwarder = new TcpListener(IPAddress.Loopback, 0);
        forwarder.Start();
        using var gate = new SearchGate(time, CancellationToken.None);
        using var worker = new WorkerConnection(
            $"{forwarder.LocalEndpoint}", gate, LiveWorkersFixture.QuickScrub, new ScrubClock());
        var probe = new CopyProbe(new(), new() { SearchOnly = isSearchOnly }, worker);

        var search = probe.SearchAsync([1], 1, CancellationToken.None);
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        while (await Task.WhenAny(search, forwarder.AcceptSocketAsync()) is Task<Socket> accepted)
        {
            timeout.IsCancellationRequested.Should().BeFalse("the search should give up");
            (await accepted).Dispose();
        }

        gate.Breaks.Should().BeEmpty();
        probe.Failure.Should().StartWith("GetVector failed");
    }

    [LinuxFact("expects a bound port without a listener to refuse connections")]
    public async Task RefusedConnection_IsNoBreak()
    {
        using var port = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var gate = new SearchGate(time, CancellationToken.None);
        using var worker = new WorkerConnection(
            $"{port.LocalEndPoint}", gate, LiveWorkersFixture.QuickScrub, new ScrubClock());

        var failure = await Assert.ThrowsAsync<RpcException>(() => worker.SearchAsync(Search, CancellationToken.None));

        (failure.StatusCode, gate.Breaks.Count).Should().Be((StatusCode.Unavailable, 0));
    }
}
