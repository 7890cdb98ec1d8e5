using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Tests appends that are sent without waiting for earlier responses.</summary>
public sealed class AppendStreamTests
{
    [Fact]
    public async Task Appends_SentWhileTheFirstIsBeingFlushed_AreAnsweredInOrder()
    {
        var stall = new Stall();
        await using var follower = await StandaloneFollower.StartAsync(node => node.BeforeFlush = _ => stall.WaitAsync());
        using var stream = OpenStream(follower);

        var first = stream.SendAsync(follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1")));
        await stall.Entered;
        Task<AppendEntriesResponse>[] others =
        [
            stream.SendAsync(follower.CreateAppendRequest(1, 1, 1, 0, CreateEntry(1, "b=2"))),
            stream.SendAsync(follower.CreateAppendRequest(1, 2, 1, 0)),
            stream.SendAsync(follower.CreateAppendRequest(1, 2, 1, 1, CreateEntry(1, "c=3"), CreateEntry(1, "d=4"))),
        ];
        first.IsCompleted.Should().BeFalse();
        others.Should().NotContain(response => response.IsCompleted);
        stall.Release();

        (await first).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        (await Task.WhenAll(others)).Should().OnlyContain(response => response.Outcome == AppendOutcome.ReplicatedWithLeaderTerm);
        follower.Node.Raft.LastIndex.Should().Be(4);
    }

    [Fact]
    public async Task Appends_ThatAreQueued_AreMergedButAnsweredIndividually()
    {
        AppendEntriesRequest[] queuedRequests =
        [
            Request(0, 1, "a", "b"), Request(2, 2), Request(2, 3, "c"), Request(9, 4, "after a gap"), Request(10, 5, "d"),
        ];
        var received = new List<string>();
        var responses = new RecordingResponseWriter();

        await AppendStreamReceiver.RunAsync(new BufferedRequestReader(queuedRequests), responses, _ => { }, request =>
        {
            received.Add($"{request.PrevIndex}: {string.Join(' ', request.Entries.Select(entry => entry.Data.ToStringUtf8()))}, {request.Sequence}");
            return Task.FromResult(new AppendEntriesResponse { LastIndex = request.Sequence });
        }, CancellationToken.None);

        // Each string describes one merged request: "<previous index>: <entries>, <sequence number>".
        received.Should().Equal("0: a b c, 3", "9: after a gap d, 5");
        responses.WrittenLastIndexes.Should().Equal(3, 3, 3, 5, 5);
    }

    [Fact]
    public async Task Append_ThatFailsVerification_IsNotMerged()
    {
        var requests = new BufferedRequestReader([Request(0, 1, "a"), Request(1, 2, "damaged"), Request(2, 3, "c")]);
        var responses = new RecordingResponseWriter();

        var receive = () => AppendStreamReceiver.RunAsync(
            requests, responses,
            verify: request => ArgumentOutOfRangeException.ThrowIfEqual(request.Sequence, 2),
            request => Task.FromResult(new AppendEntriesResponse { LastIndex = request.Entries.Count }),
            CancellationToken.None);

        await receive.Should().ThrowAsync<ArgumentOutOfRangeException>();
        responses.WrittenLastIndexes.Should().Equal(1);
    }

    [Fact]
    public async Task Append_ThatGrpcRefusesToWrite_FailsWithTheReason()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var stall = new Stall();
        follower.Node.Faults.BeforeCall = _ => stall.WaitAsync();
        var call = follower.Client.StreamEntries(PeerMetadata.Write(follower.LeaderCaller));
        await call.RequestStream.WriteAsync(Request(0, 1));
        await call.RequestStream.CompleteAsync();
        using var stream = new AppendStream(call, TestWait.Timeout, TimeProvider.System);

        var failure = await Assert.ThrowsAsync<RpcException>(() => stream.SendAsync(Request(0, 2)));

        stall.Release();
        failure.Status.Detail.Should().Contain("already been completed");
    }

    [Fact]
    public async Task Append_ThatIsRefused_LeavesNoPendingRead()
    {
        var requests = new BlockingRequestReader(Request(0, 1, "a"));

        var receive = () => AppendStreamReceiver.RunAsync(
            requests, new RecordingResponseWriter(), verify: _ => { },
            _ => throw new RpcException(new Status(StatusCode.FailedPrecondition, "not admitted")),
            CancellationToken.None);

        await receive.Should().ThrowAsync<RpcException>();
        requests.PendingRead.IsCompleted.Should().BeTrue("a pending read would conflict with the next call, which reuses the HTTP/2 stream's pipe");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Appends_WhoseTotalSizeExceedsTheRequestLimit_SucceedOnOneStream()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        using var stream = OpenStream(follower);
        var text = "a=" + new string('x', 1 << 20);

        for (var i = 0; i < 40; i++)
        {
            _ = await stream.SendAsync(follower.CreateAppendRequest(1, i, i == 0 ? 0 : 1, 0, CreateEntry(1, text)));
        }

        follower.Node.Raft.LastIndex.Should().Be(40);
    }

    [Fact]
    public async Task Append_ThatTheFollowerRefuses_FailsAllPendingAppends()
    {
        var stall = new Stall();
        await using var follower = await StandaloneFollower.StartAsync(node => node.BeforeFlush = _ => stall.WaitAsync());
        using var stream = OpenStream(follower);
        _ = stream.SendAsync(follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1")));
        await stall.Entered;

        var invalidAppend = stream.SendAsync(follower.CreateAppendRequest(term: 0, 1, 1, 0));
        var nextAppend = stream.SendAsync(follower.CreateAppendRequest(1, 1, 1, 0, CreateEntry(1, "b=2")));
        stall.Release();

        (await FluentActions.Awaiting(() => invalidAppend).Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Contain("term is 0");
        await FluentActions.Awaiting(() => nextAppend).Should().ThrowAsync<RpcException>();
        stream.HasFailed.Should().BeTrue();
        await FluentActions.Awaiting(() => stream.SendAsync(follower.CreateAppendRequest(1, 1, 1, 0))).Should().ThrowAsync<RpcException>();
        follower.Node.Raft.LastIndex.Should().Be(1);
    }

    [Fact]
    public async Task Append_ThatIsNotAnsweredInTime_FailsWithDeadlineExceeded()
    {
        var stall = new Stall();
        await using var follower = await StandaloneFollower.StartAsync(node => node.BeforeFlush = _ => stall.WaitAsync());
        var time = new SettableTimeProvider(DateTimeOffset.UnixEpoch);
        using var stream = OpenStream(follower, time);
        var append = stream.SendAsync(follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1")));
        await stall.Entered;

        time.Advance(TimeSpan.FromMilliseconds(999));
        append.IsCompleted.Should().BeFalse();
        time.Advance(TimeSpan.FromMilliseconds(200));

        (await FluentActions.Awaiting(() => append).Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        stall.Release();
    }

    [Fact]
    public async Task Stop_OfAFollowerWithAnOpenStream_EndsTheStream()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        using var stream = OpenStream(follower);
        _ = await stream.SendAsync(follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1")));

        await follower.Node.Raft.StopAsync(CancellationToken.None);

        await TestWait.UntilAsync(() => stream.HasFailed);
        (await FluentActions.Awaiting(() => stream.SendAsync(follower.CreateAppendRequest(1, 1, 1, 0))).Should().ThrowAsync<RpcException>())
            .Which.Status.Detail.Should().Contain("starting or stopping");
    }

    [Fact]
    public async Task Append_QueuedBehindASlowAppend_GetsItsOwnFullTimeout()
    {
        Stall[] stalls = [new(), new()];
        var flushes = 0;
        await using var follower = await StandaloneFollower.StartAsync(node => node.BeforeFlush = _ => stalls[flushes++].WaitAsync());
        var time = new SettableTimeProvider(DateTimeOffset.UnixEpoch);
        using var stream = OpenStream(follower, time);
        var first = stream.SendAsync(follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1")));
        await stalls[0].Entered;
        var second = stream.SendAsync(follower.CreateAppendRequest(1, 1, 1, 0, CreateEntry(1, "b=2")));

        time.Advance(TimeSpan.FromMilliseconds(990));
        stalls[0].Release();
        _ = await first;
        await stalls[1].Entered;
        time.Advance(TimeSpan.FromMilliseconds(990));
        stream.HasFailed.Should().BeFalse();
        stalls[1].Release();

        (await second).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Theory]
    [InlineData(1, 2, 1, 2, true)]
    [InlineData(2, 2, 1, 2, false)] // A different term.
    [InlineData(1, 3, 1, 2, false)] // A gap.
    [InlineData(1, 1, 1, 2, false)] // An overlap.
    [InlineData(1, 2, 0, 2, false)] // A different previous term.
    [InlineData(1, 2, 1, 1, false)] // An old sequence number.
    public void TryMerge_OfTwoRequests_MergesOnlyConsecutiveRequests(long term, long prevIndex, long prevTerm, long sequence, bool shouldMerge)
    {
        var request = new AppendEntriesRequest
        {
            Term = 1,
            PrevIndex = 0,
            PrevTerm = 0,
            CommitIndex = 5,
            Sequence = 1,
            Entries = { CreateEntry(1, "a"), CreateEntry(1, "b") },
        };
        var next = new AppendEntriesRequest
        {
            Term = term,
            PrevIndex = prevIndex,
            PrevTerm = prevTerm,
            CommitIndex = 4,
            Sequence = sequence,
            Entries = { CreateEntry(1, "c") },
        };

        AppendStreamReceiver.TryMerge(request, next).Should().Be(shouldMerge);

        request.Entries.Should().HaveCount(shouldMerge ? 3 : 2);
        request.CommitIndex.Should().Be(5);
        request.Sequence.Should().Be(shouldMerge ? 2 : 1);
    }

    private static AppendStream OpenStream(StandaloneFollower follower, TimeProvider? time = null) => new(
        follower.Client.StreamEntries(PeerMetadata.Write(follower.LeaderCaller)),
        time is null ? TestWait.Timeout : TimeSpan.FromSeconds(1),
        time ?? TimeProvider.System);

    private static AppendEntriesRequest Request(long prevIndex, long sequence, params string[] entries) => new()
    {
        Term = 1,
        PrevIndex = prevIndex,
        PrevTerm = prevIndex == 0 ? 0 : 1,
        Sequence = sequence,
        Entries = { entries.Select(text => CreateEntry(1, text)) },
    };

    private sealed class BufferedRequestReader(AppendEntriesRequest[] requests) : IAsyncStreamReader<AppendEntriesRequest>
    {
        private int received;

        public AppendEntriesRequest Current => requests[received - 1];

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(++received <= requests.Length);
    }

    /// <summary>Returns one request, then blocks until the read is cancelled.</summary>
    private sealed class BlockingRequestReader(AppendEntriesRequest onlyRequest) : IAsyncStreamReader<AppendEntriesRequest>
    {
        public Task<bool> PendingRead { get; private set; } = Task.FromResult(false);

        public AppendEntriesRequest Current { get; private set; } = null!;

        public Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (Current is null)
            {
                Current = onlyRequest;
                return Task.FromResult(true);
            }

            return PendingRead = WaitUntilCancelledAsync(cancellationToken);
        }

        private static async Task<bool> WaitUntilCancelledAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            return false;
        }
    }

    private sealed class RecordingResponseWriter : IAsyncStreamWriter<AppendEntriesResponse>
    {
        public List<long> WrittenLastIndexes { get; } = [];

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(AppendEntriesResponse message)
        {
            WrittenLastIndexes.Add(message.LastIndex);
            return Task.CompletedTask;
        }
    }
}
