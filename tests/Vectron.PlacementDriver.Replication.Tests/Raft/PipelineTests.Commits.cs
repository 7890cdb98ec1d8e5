using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <content>Tests the conditions for committing an entry, and how members learn the commit index.</content>
public sealed partial class PipelineTests
{
    [Fact]
    public async Task Commit_WithThreeNodes_NeedsOneFollower()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        log.CommitIndex.Should().Be(1);
        Append("b");
        log.CommitIndex.Should().Be(1, "no follower has acknowledged the entry");

        firstFollower.Respond();

        await TestWait.UntilAsync(() => log.CommitIndex == 2);
    }

    [Fact]
    public async Task CommitIndex_WithoutFurtherEntries_IsSentAfterAMillisecond()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        await ReplicateFirstEntryAsync(secondFollower);
        time.Advance(FollowerReplicator.MaxBatchDelay);
        firstFollower.Respond();
        secondFollower.Respond();
        await TestWait.UntilAsync(() => firstFollower.Sender.RequestsInFlight + secondFollower.Sender.RequestsInFlight == 0);
        Append("b");
        firstFollower.Respond();
        secondFollower.Respond();
        await TestWait.UntilAsync(() => log.CommitIndex == 2 && firstFollower.Sender.RequestsInFlight + secondFollower.Sender.RequestsInFlight == 0);
        var requestCountBefore = firstFollower.Requests.Count();

        time.Advance(FollowerReplicator.MaxBatchDelay);

        await TestWait.UntilAsync(() => firstFollower.Sender.SentCommitIndex == 2 && secondFollower.Sender.SentCommitIndex == 2);

        // "2/5:" is a request without entries. Its previous log entry has index 2 and term 5.
        firstFollower.Requests.Skip(requestCountBefore).Should().Equal("2/5:");
        firstFollower.Respond();
        time.Advance(FollowerReplicator.MaxBatchDelay);
        firstFollower.Requests.Should().HaveCount(requestCountBefore + 1, "the commit index is sent only once");
    }

    [Fact]
    public async Task Commit_WithFiveNodes_NeedsTwoFollowers()
    {
        var others = Enumerable.Range(4, 2).Select(nodeId => new FakeRemoteMember((ulong)nodeId, log, time)).ToArray();
        log.VotingMembers = [new FakeLocalMember(), firstFollower, secondFollower, .. others];
        await ReplicateFirstEntryAsync(firstFollower);
        log.CommitIndex.Should().Be(0);

        await ReplicateFirstEntryAsync(secondFollower);

        log.CommitIndex.Should().Be(1);
    }

    [Fact]
    public async Task Commit_AfterTheLogEnteredALaterTerm_DoesNotAdvance()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");

        // This node has voted in a later term. It may have voted before entry "b" was in its log, so the next leader
        // may lack that entry.
        log.Term = 6;

        firstFollower.Respond();

        await TestWait.UntilAsync(() => firstFollower.Sender.GetCommittableIndex(5) == 2);
        log.CommitIndex.Should().Be(1);
    }

    [Fact]
    public async Task Commit_OfAnEntryFromAnEarlierTerm_WaitsForAnEntryOfTheCurrentTerm()
    {
        log.Append(3, "old");
        var round = firstFollower.RunReplicationRoundAsync(5, 0, 0, (3, "old"));
        firstFollower.Respond(AppendOutcome.Replicated);
        _ = await round;
        log.CommitIndex.Should().Be(0, "a newer leader may still overwrite the entry (Raft, figure 8)");

        Append("a");
        firstFollower.Respond();

        await TestWait.UntilAsync(() => log.CommitIndex == 2);
    }

    [Fact]
    [Trait("Subject", "Consensus")]
    public async Task Response_ForEntriesOfEarlierTermsOnly_DoesNotCountTowardACommit()
    {
        log.Append(3, "old");
        var round = firstFollower.RunReplicationRoundAsync(5, 0, 0, (3, "old"));

        firstFollower.Respond(AppendOutcome.ReplicatedWithLeaderTerm);

        (await round).Value.Result.Should().Be(HeartbeatResult.Replicated, "entries of earlier terms must not count toward a commit, whatever the member reports");
    }

    [Fact]
    public async Task Response_FromAnEarlierLeaderTerm_DoesNotAdvanceTheMatchIndex()
    {
        await ReplicateFirstEntryAsync(firstFollower);
        Append("b");
        (log.Term, log.LeadershipTerm) = (7, 7);

        firstFollower.Respond();

        await TestWait.UntilAsync(() => firstFollower.Sender.RequestsInFlight == 0);
        firstFollower.Sender.GetCommittableIndex(7).Should().Be(0);
        pipeline.CanReachMajority(7).Should().BeFalse();
    }
}
