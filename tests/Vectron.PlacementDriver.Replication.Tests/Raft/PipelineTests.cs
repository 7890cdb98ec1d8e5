using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>
/// Tests which entries the leader sends without waiting for DotNext's replication rounds, and when it sends them.
/// Requests are written as "prevIndex/prevTerm: text/term", so "1/5: b/5" appends "b" of term 5 after entry 1.
/// A request with nothing after the colon, such as "1/5:", has no entries.
/// </summary>
public sealed partial class PipelineTests
{
    private readonly FakeTimeProvider time = new();
    private readonly FakeRaftEngine log = new() { Term = 5, LeadershipTerm = 5 };
    private readonly FakeRemoteMember firstFollower;
    private readonly FakeRemoteMember secondFollower;
    private readonly ReplicationPipeline pipeline;

    public PipelineTests()
    {
        firstFollower = new FakeRemoteMember(2, log, time);
        secondFollower = new FakeRemoteMember(3, log, time);
        pipeline = new ReplicationPipeline(log);
        log.VotingMembers = [new FakeLocalMember(), firstFollower, secondFollower];
        foreach (var member in new[] { firstFollower, secondFollower })
        {
            member.Sender.RequestCompleted += pipeline.AdvanceCommitIndex;
            member.Sender.RequestCompleted += member.Replicator!.Wake;
        }
    }

    [Fact]
    public async Task Entry_WhileAnotherIsInFlight_IsSentAfterAMillisecond()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");
        Append("c");
        firstFollower.Requests.Should().Equal(["0/0: a/5", "1/5: b/5"], "a new entry waits briefly, so that it can be batched");

        time.Advance(FollowerReplicator.MaxBatchDelay);

        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "2/5: c/5");
    }

    [Fact]
    public async Task Entry_WhileOnlyACommitIndexIsInFlight_IsSentAtOnce()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        time.Advance(FollowerReplicator.MaxBatchDelay);
        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5:");

        Append("b");

        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5:", "1/5: b/5");
    }

    [Fact]
    public async Task CommitIndex_ThatAMemberWaitsFor_IsSentImmediatelyAndOnlyOnce()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        pipeline.SendCommitIndex(nodeId: 3, index: 1);
        firstFollower.Requests.Should().Equal("0/0: a/5");

        pipeline.SendCommitIndex(nodeId: 2, index: 1);
        pipeline.SendCommitIndex(nodeId: 2, index: 1);

        await TestWait.UntilAsync(() => firstFollower.Requests.Count() > 1);
        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5:");
    }

    [Fact]
    public async Task Entry_ThatIsNotYetDueWhenTheTimerFires_WaitsAnotherFullMillisecond()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        time.Advance(FollowerReplicator.MaxBatchDelay / 2);
        Append("b");
        Append("c");

        time.Advance(FollowerReplicator.MaxBatchDelay / 2);
        time.Advance(FollowerReplicator.MaxBatchDelay / 2);
        firstFollower.Requests.Should().Equal(["0/0: a/5", "1/5: b/5"], "a real timer would busy-loop with a delay below one millisecond");

        time.Advance(FollowerReplicator.MaxBatchDelay / 2);
        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "2/5: c/5");
    }

    [Fact]
    public async Task Entries_AppendedDuringARequest_AreSentTogetherAfterTheResponse()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");
        Append("c");
        Append("d");

        firstFollower.Respond();

        await TestWait.UntilAsync(() => firstFollower.Requests.Last() == "2/5: c/5 d/5");
    }

    [Fact]
    public void Entry_ToAMemberWhoseLogIsNotKnownToMatch_IsNotSent()
    {
        Append("a");

        firstFollower.Requests.Should().BeEmpty();
        pipeline.CanReachMajority(5).Should().BeFalse();
    }

    [Fact]
    public async Task ReplicationRound_AfterThePipelineSentEntries_DoesNotResendThem()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");

        var round = firstFollower.RunReplicationRoundAsync(5, 1, 5, (5, "b"), (5, "c"));
        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "2/5: c/5");
        var heartbeat = firstFollower.RunReplicationRoundAsync(5, 1, 5, (5, "b"), (5, "c"));
        firstFollower.Requests.Last().Should().Be("3/5:", "all entries were already sent, so an empty append is enough to confirm them");

        firstFollower.Respond();
        firstFollower.Respond();
        firstFollower.Respond();
        (await round).Value.Result.Should().Be(DotNext.Net.Cluster.Consensus.Raft.HeartbeatResult.ReplicatedWithLeaderTerm);
        _ = await heartbeat;
    }

    [Fact]
    public async Task ReplicationRound_AfterAnAppendFailed_ResendsAllEntries()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");
        firstFollower.FailOldestRequest();
        await TestWait.UntilAsync(() => firstFollower.Sender.GetSentIndex(5) is null);
        pipeline.CanReachMajority(5).Should().BeFalse();
        Append("c");

        _ = firstFollower.RunReplicationRoundAsync(5, 1, 5, (5, "b"), (5, "c"));

        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "1/5: b/5 c/5");
    }

    [Fact]
    public async Task Append_ThatTheMemberRejects_StopsThePipeline()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");
        firstFollower.Respond(AppendOutcome.Rejected);

        await TestWait.UntilAsync(() => firstFollower.Sender.GetSentIndex(5) is null);
        Append("c");
        firstFollower.Requests.Should().Equal("0/0: a/5", "1/5: b/5");
    }

    [Fact]
    public async Task Entries_OfANewerLeader_AreNotSentInTheOldTerm()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        log.BeforeRead = () =>
        {
            log.Term = 6;
            log.Truncate(1);
            log.Append(4, "an old entry from the newer leader");
            log.Append(6, "the first entry of term 6");
            return Task.CompletedTask;
        };

        Append("b");

        firstFollower.Requests.Should().Equal("0/0: a/5");
    }

    [Fact]
    public async Task CommitIndex_OfANewerLeader_IsNotSentInTheOldTerm()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        log.BeforeCommitIndexRead = () => log.Term = 6; // A later leader's entry replaces "b" and is committed.

        Append("b");

        firstFollower.Requests.Should().Equal(["0/0: a/5"], "the member would otherwise wrongly treat \"b\" as committed");
    }

    [Fact]
    public async Task ReplicationRound_WhileThePipelineWaitsForTheLog_IsNotBlocked()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        var logCleanup = new Stall();
        log.BeforeRead = logCleanup.WaitAsync;
        Append("b");
        await logCleanup.Entered;

        var round = firstFollower.RunReplicationRoundAsync(5, 1, 5, (5, "b"));
        firstFollower.Requests.Should().Equal(["0/0: a/5", "1/5: b/5"], "the log's cleanup waits for the round, so blocking the round would deadlock");
        logCleanup.Release();
        firstFollower.Respond();

        _ = await round;
        firstFollower.Requests.Should().HaveCount(2, "the pipeline must not resend what the round has sent");
    }

    [Fact]
    public async Task Entries_ThatASnapshotHasReplaced_AreNotSentByThePipeline()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        log.IsCompacted = true;

        Append("b");

        firstFollower.Requests.Should().Equal("0/0: a/5");
        firstFollower.Sender.GetSentIndex(5).Should().BeNull();
    }

    [Fact]
    public async Task Entries_ToAnUnresponsiveMember_AreLimitedInCountAndSize()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        for (var i = 0; i < 20; i++)
        {
            Append(new string('x', 100 << 10));
            time.Advance(FollowerReplicator.MaxBatchDelay);
        }

        firstFollower.Sender.BytesInFlight.Should().BeInRange(256 << 10, 400 << 10);
        firstFollower.Requests.Should().HaveCount(1 + 3);
        firstFollower.Respond();
        await TestWait.UntilAsync(() => firstFollower.Requests.Count() > 4);
    }

    [Fact]
    public async Task Entries_AfterSteppingDownInTheSameTerm_AreNotSent()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        log.LeadershipToken = new CancellationToken(canceled: true);

        Append("b");

        firstFollower.Requests.Should().Equal("0/0: a/5");
    }

    // Simulates the start of a leader's term: a DotNext round sends the leader's first entry to the member.
    private async Task ReplicateFirstEntryAsync(FakeRemoteMember member)
    {
        if (log.LastIndex == 0)
        {
            log.Append(5, "a");
        }

        var round = member.RunReplicationRoundAsync(5, 0, 0, (5, "a"));
        member.Respond();
        _ = await round;
    }

    private void Append(string text)
    {
        log.Append(log.LeadershipTerm, text);
        pipeline.WakeReplicators();
    }
}
