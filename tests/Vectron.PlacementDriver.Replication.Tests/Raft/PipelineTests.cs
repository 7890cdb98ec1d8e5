using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>
/// Tests which entries the leader sends without waiting for DotNext's rounds, and when it sends them.
/// </summary>
public sealed partial class PipelineTests
{
    private readonly FakeTimeProvider time = new();
    private readonly LeadersLog log = new() { Term = 5, LeadershipTerm = 5 };
    private readonly HeldMember first;
    private readonly HeldMember second;
    private readonly Pipeline pipeline;

    public PipelineTests()
    {
        first = new HeldMember(2, log, time);
        second = new HeldMember(3, log, time);
        pipeline = new Pipeline(log);
        log.Electors = [new LocalMember(), first, second];
        foreach (var member in new[] { first, second })
        {
            member.Sender.Answered += pipeline.Advance;
            member.Sender.Answered += member.Replicator!.Wake;
        }
    }

    [Fact]
    public async Task Entry_WhileAnotherIsInFlight_IsSentAfterAMillisecond()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");
        Append("c");
        first.Requests.Should().Equal(["0/0: a/5", "1/5: b/5"], "a new entry waits briefly, so that it can be batched");

        time.Advance(FollowerReplicator.Pace);

        first.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "2/5: c/5");
    }

    [Fact]
    public async Task Entry_WhileOnlyACommitIndexIsInFlight_IsSentAtOnce()
    {
        await ReplicateFirstEntryAsync(first);
        time.Advance(FollowerReplicator.Pace);
        first.Requests.Should().Equal("0/0: a/5", "1/5:");

        Append("b");

        first.Requests.Should().Equal("0/0: a/5", "1/5:", "1/5: b/5");
    }

    [Fact]
    public async Task CommitIndex_ThatAMemberWaitsFor_IsSentImmediatelyAndOnlyOnce()
    {
        await ReplicateFirstEntryAsync(first);
        pipeline.SendCommit(nodeId: 3, index: 1);
        first.Requests.Should().Equal("0/0: a/5");

        pipeline.SendCommit(nodeId: 2, index: 1);
        pipeline.SendCommit(nodeId: 2, index: 1);

        await Until.True(() => first.Requests.Count() > 1);
        first.Requests.Should().Equal("0/0: a/5", "1/5:");
    }

    [Fact]
    public async Task Entry_ThatIsNotDueYetWhenTheTimerFires_WaitsForAWholeMillisecond()
    {
        await ReplicateFirstEntryAsync(first);
        time.Advance(FollowerReplicator.Pace / 2);
        Append("b");
        Append("c");

        time.Advance(FollowerReplicator.Pace / 2);
        time.Advance(FollowerReplicator.Pace / 2);
        first.Requests.Should().Equal(["0/0: a/5", "1/5: b/5"], "a real timer with a shorter delay would spin");

        time.Advance(FollowerReplicator.Pace / 2);
        first.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "2/5: c/5");
    }

    [Fact]
    public async Task Entries_AppendedDuringARequest_AreSentTogetherAfterItsAnswer()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");
        Append("c");
        Append("d");

        first.Answer();

        await Until.True(() => first.Requests.Last() == "2/5: c/5 d/5");
    }

    [Fact]
    public void Entry_ToAMemberWhoseLogIsNotKnownToMatch_IsNotSent()
    {
        Append("a");

        first.Requests.Should().BeEmpty();
        pipeline.ReachesMajority(5).Should().BeFalse();
    }

    [Fact]
    public async Task Round_AfterThePipelineSentEntries_DoesNotResendThem()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");

        var round = first.RoundAsync(5, 1, 5, (5, "b"), (5, "c"));
        first.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "2/5: c/5");
        var heartbeat = first.RoundAsync(5, 1, 5, (5, "b"), (5, "c"));
        first.Requests.Last().Should().Be("3/5:", "a heartbeat after the last sent entry confirms all of them");

        first.Answer();
        first.Answer();
        first.Answer();
        (await round).Value.Result.Should().Be(DotNext.Net.Cluster.Consensus.Raft.HeartbeatResult.ReplicatedWithLeaderTerm);
        _ = await heartbeat;
    }

    [Fact]
    public async Task Round_AfterAnAppendFailed_ResendsAllEntries()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");
        first.Fail();
        await Until.True(() => first.Sender.SentIndexIn(5) is null);
        pipeline.ReachesMajority(5).Should().BeFalse();
        Append("c");

        _ = first.RoundAsync(5, 1, 5, (5, "b"), (5, "c"));

        first.Requests.Should().Equal("0/0: a/5", "1/5: b/5", "1/5: b/5 c/5");
    }

    [Fact]
    public async Task Append_ThatTheMemberRejects_StopsThePipeline()
    {
        await ReplicateFirstEntryAsync(first);
        Append("b");
        first.Answer(AppendOutcome.Rejected);

        await Until.True(() => first.Sender.SentIndexIn(5) is null);
        Append("c");
        first.Requests.Should().Equal("0/0: a/5", "1/5: b/5");
    }

    [Fact]
    public async Task Entries_OfANewerLeader_AreNotSentInThisTerm()
    {
        await ReplicateFirstEntryAsync(first);
        log.BeforeRead = () =>
        {
            log.Term = 6;
            log.Truncate(1);
            log.Append(4, "an entry of the later leader's log");
            log.Append(6, "its own");
            return Task.CompletedTask;
        };

        Append("b");

        first.Requests.Should().Equal("0/0: a/5");
    }

    [Fact]
    public async Task CommitIndex_OfANewerLeader_IsNotSentInThisTerm()
    {
        await ReplicateFirstEntryAsync(first);
        log.BeforeCommitIndexRead = () => log.Term = 6; // A later leader's entry replaces "b" and is committed.

        Append("b");

        first.Requests.Should().Equal(["0/0: a/5"], "the member would wrongly treat \"b\" as committed");
    }

    [Fact]
    public async Task Round_WhileThePipelineWaitsForTheLog_IsNotBlocked()
    {
        await ReplicateFirstEntryAsync(first);
        var cleanUp = new Stall();
        log.BeforeRead = cleanUp.Wait;
        Append("b");
        await cleanUp.Entered;

        var round = first.RoundAsync(5, 1, 5, (5, "b"));
        first.Requests.Should().Equal(["0/0: a/5", "1/5: b/5"], "the log's cleanup waits for the round, so blocking the round would deadlock");
        cleanUp.Release();
        first.Answer();

        _ = await round;
        first.Requests.Should().HaveCount(2, "the pipeline must not resend what the round has sent");
    }

    [Fact]
    public async Task Entries_ThatASnapshotHasReplaced_AreNotSentByThePipeline()
    {
        await ReplicateFirstEntryAsync(first);
        log.IsCompacted = true;

        Append("b");

        first.Requests.Should().Equal("0/0: a/5");
        first.Sender.SentIndexIn(5).Should().BeNull();
    }

    [Fact]
    public async Task Entries_ToASilentMember_AreLimitedInCountAndSize()
    {
        await ReplicateFirstEntryAsync(first);
        for (var i = 0; i < 20; i++)
        {
            Append(new string('x', 100 << 10));
            time.Advance(FollowerReplicator.Pace);
        }

        first.Sender.BytesInFlight.Should().BeInRange(256 << 10, 400 << 10);
        first.Requests.Should().HaveCount(1 + 3);
        first.Answer();
        await Until.True(() => first.Requests.Count() > 4);
    }

    [Fact]
    public async Task Entries_AfterSteppingDownInTheSameTerm_AreNotSent()
    {
        await ReplicateFirstEntryAsync(first);
        log.LeadershipToken = new CancellationToken(canceled: true);

        Append("b");

        first.Requests.Should().Equal("0/0: a/5");
    }

    // Simulates the start of a leader's term: a DotNext round replicates its first entry.
    private async Task ReplicateFirstEntryAsync(HeldMember member)
    {
        if (log.LastIndex == 0)
        {
            log.Append(5, "a");
        }

        var round = member.RoundAsync(5, 0, 0, (5, "a"));
        member.Answer();
        _ = await round;
    }

    private void Append(string text)
    {
        log.Append(log.LeadershipTerm, text);
        pipeline.Wake();
    }
}
