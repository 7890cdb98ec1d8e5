using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <content>Tests when entries are committed and how members learn the commit index.</content>
public sealed partial class PipelineTests
{
    [Fact]
    public async Task Commit_WithThreeNodes_NeedsOneFollower()
    {
        await ReplicateFirstEntryAsync(first);
        log.CommitIndex.Should().Be(1);
        Append("b");
        log.CommitIndex.Should().Be(1, "no follower has acknowledged the entry");

        first.Answer();

        await Until.True(() => log.CommitIndex == 2);
    }

    [Fact]
    public async Task CommitIndex_WithoutFurtherEntries_IsSentAfterAMillisecond()
    {
        await ReplicateFirstEntryAsync(first);
        await ReplicateFirstEntryAsync(second);
        time.Advance(FollowerReplicator.Pace);
        first.Answer();
        second.Answer();
        await Until.True(() => first.Sender.InFlight + second.Sender.InFlight == 0);
        Append("b");
        first.Answer();
        second.Answer();
        await Until.True(() => log.CommitIndex == 2 && first.Sender.InFlight + second.Sender.InFlight == 0);
        var before = first.Requests.Count();

        time.Advance(FollowerReplicator.Pace);

        await Until.True(() => first.Sender.CommitSent == 2 && second.Sender.CommitSent == 2);
        first.Requests.Skip(before).Should().Equal("2/5:");
        first.Answer();
        time.Advance(FollowerReplicator.Pace);
        first.Requests.Should().HaveCount(before + 1, "the commit index is sent only once");
    }

    [Fact]
    public async Task Commit_WithFiveNodes_NeedsTwoFollowers()
    {
        var others = Enumerable.Range(4, 2).Select(node => new HeldMember((ulong)node, log, time)).ToArray();
        log.Electors = [new LocalMember(), first, second, .. others];
        await ReplicateFirstEntryAsync(first);
        log.CommitIndex.Should().Be(0);

        await ReplicateFirstEntryAsync(second);

        log.CommitIndex.Should().Be(1);
    }

    [Fact]
    public async Task Commit_AfterTheLogEnteredALaterTerm_DoesNotAdvance()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");
        log.Term = 6; // This node has voted for another candidate, possibly before its log had the entry.

        first.Answer();

        await Until.True(() => first.Sender.MatchIndexIn(5) == 2);
        log.CommitIndex.Should().Be(1);
    }

    [Fact]
    public async Task Commit_OfAnEarlierTermsEntry_WaitsForAnEntryOfThisTerm()
    {
        log.Append(3, "old");
        var round = first.RoundAsync(5, 0, 0, (3, "old"));
        first.Answer(AppendOutcome.Replicated);
        _ = await round;
        log.CommitIndex.Should().Be(0, "a newer leader may still overwrite the entry (Raft, figure 8)");

        Append("a");
        first.Answer();

        await Until.True(() => log.CommitIndex == 2);
    }

    [Fact]
    public async Task Answer_ThatCoversOnlyEntriesOfEarlierTerms_IsNotCountedByDotNext()
    {
        log.Append(3, "old");
        var round = first.RoundAsync(5, 0, 0, (3, "old"));

        first.Answer(AppendOutcome.ReplicatedWithLeaderTerm);

        (await round).Value.Result.Should().Be(HeartbeatResult.Replicated, "a member repeats ReplicatedWithLeaderTerm even for entries of earlier terms");
    }

    [Fact]
    public async Task Answer_FromAnEarlierLeaderTerm_IsNotCounted()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");
        (log.Term, log.LeadershipTerm) = (7, 7);

        first.Answer();

        await Until.True(() => first.Sender.InFlight == 0);
        first.Sender.MatchIndexIn(7).Should().Be(0);
        pipeline.ReachesMajority(7).Should().BeFalse();
    }
}
