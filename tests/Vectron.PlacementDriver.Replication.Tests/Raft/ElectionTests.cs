using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.LoneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Elections that would fail or be slow with unmodified DotNext.</summary>
public sealed class ElectionTests
{
    [Fact]
    public async Task Majority_WithTheLongerLogOnOneNodeAndALaterTermOnTheOther_ElectsALeader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var (oldLeader, longerLogNode, laterTermNode) = (cluster.Leader, cluster.Followers.First(), cluster.Followers.Last());
        var (term, last) = (oldLeader.Raft.Term, oldLeader.Raft.LastIndex);
        var (longerLogHeaders, laterTermHeaders) = (longerLogNode.From(oldLeader), laterTermNode.From(oldLeader));
        longerLogNode.Faults.CutOffFrom = laterTermNode.Options.NodeId;
        laterTermNode.Faults.CutOffFrom = longerLogNode.Options.NodeId;
        await oldLeader.StopAsync();
        _ = await longerLogNode.Connect().AppendEntriesAsync(
            new AppendEntriesRequest { Term = term, PrevIndex = last, PrevTerm = term, Sequence = 1L << 40, Entries = { Entry(term, "only=here") } }, longerLogHeaders);
        _ = await laterTermNode.Connect().AppendEntriesAsync(new AppendEntriesRequest { Term = term + 5, PrevIndex = last, PrevTerm = term, Sequence = 1 }, laterTermHeaders);
        (longerLogNode.Raft.LastIndex, longerLogNode.Raft.Term, laterTermNode.Raft.LastIndex, laterTermNode.Raft.Term).Should().Be((last + 1, term, last, term + 5));

        (longerLogNode.Faults.CutOffFrom, laterTermNode.Faults.CutOffFrom) = (0, 0);

        await Until.True(() => laterTermNode.State.Values.ContainsKey("only"));
        cluster.Leader.Should().BeSameAs(longerLogNode);
    }

    [Fact]
    public async Task Joiner_ThatRestartsWithASingleNodeMemberList_KeepsItsTerm()
    {
        await using var joiner = await StartAsync();
        var single = new Replication.Storage.MemberConfiguration([new(1, joiner.Caller.FromIncarnation, PeerAddress.Parse("localhost:1"))]);
        var list = new LogEntry { Term = 3, IsConfiguration = true, Data = Google.Protobuf.ByteString.CopyFrom(single.Bytes.Span) };
        _ = await joiner.AppendAsync(3, 0, 0, 1, list);
        await Until.True(() => joiner.Node.Raft.Local.Members.Count == 1);

        await joiner.Node.RestartAsync();

        joiner.Node.Raft.Term.Should().Be(3);
    }

    [Fact]
    public async Task NewLeader_InItsFirstRound_IsAcceptedByAllFollowers()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var outcomes = new System.Collections.Concurrent.ConcurrentQueue<AppendOutcome>();
        foreach (var node in cluster.Nodes)
        {
            node.Faults.Answered = answer => outcomes.Enqueue(answer.Outcome);
        }

        (await cluster.Leader.Raft.LeadershipTransfer.TransferAsync(CancellationToken.None)).Should().BeTrue();
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();

        outcomes.Should().NotBeEmpty().And.NotContain(AppendOutcome.Rejected);
    }

    [Fact]
    public async Task Vote_InAHigherTerm_TakesOneWriteAndSurvivesARestart()
    {
        var writes = 0;
        await using var cluster = await StartWithoutElectionsAsync(() => Interlocked.Increment(ref writes));
        var (voter, candidate, rival) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);

        (await RequestVoteAsync(voter, candidate, term: 5)).Granted.Should().BeTrue();

        writes.Should().Be(1);
        await voter.RestartAsync();
        (await RequestVoteAsync(voter, rival, term: 5)).Granted.Should().BeFalse();
        (await RequestVoteAsync(voter, candidate, term: 5)).Granted.Should().BeTrue();
    }

    [Fact]
    public async Task Vote_ForACandidateWhoseLogIsBehind_RemainsAvailableForOtherCandidates()
    {
        await using var cluster = await StartWithoutElectionsAsync(beforeWrite: null);
        var (voter, behind, rival) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        _ = await voter.Connect().AppendEntriesAsync(new AppendEntriesRequest { Term = 1, Sequence = 1, Entries = { Entry(1, "a=1") } }, voter.From(rival));

        (await RequestVoteAsync(voter, behind, term: 5)).Granted.Should().BeFalse();

        voter.Raft.Term.Should().Be(5);
        (await RequestVoteAsync(voter, rival, term: 5, lastIndex: 1)).Granted.Should().BeTrue();
    }

    [Fact]
    public async Task Voter_WhileItWritesItsVote_HasNotAnsweredAndRefusesPreVotes()
    {
        var stall = new Stall();
        await using var cluster = await StartWithoutElectionsAsync(() => stall.Wait().GetAwaiter().GetResult());
        var (voter, candidate, rival) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var vote = RequestVoteAsync(voter, candidate, term: 1);
        await stall.Entered;

        var preVote = await voter.Connect().PreVoteAsync(new VoteRequest { AskedToStand = true, Term = 1 }, voter.From(rival));

        (preVote.Outcome, vote.IsCompleted).Should().Be((PreVoteOutcome.RejectedByFollower, false));
        stall.Release();
        (await vote).Granted.Should().BeTrue();
        (await voter.Connect().PreVoteAsync(new VoteRequest { AskedToStand = true, Term = 1 }, voter.From(rival))).Outcome.Should().Be(PreVoteOutcome.Accepted);
    }

    [Fact]
    public async Task Leader_WhoseDiskHangs_ReportsNoLeadershipOnceAnotherIsElected()
    {
        var stall = new Stall();
        var hungNodeId = 0UL;
        await using var cluster = await TestCluster.StartAsync(3, options => options with
        {
            BeforeLogWrite = () => (Volatile.Read(ref hungNodeId) == options.NodeId ? stall.Wait() : Task.CompletedTask).GetAwaiter().GetResult(),
        });
        var leader = cluster.Leader;
        Volatile.Write(ref hungNodeId, leader.Options.NodeId);
        var write = leader.PutAsync("a", "1");

        await Until.True(() => leader.Raft.Term > leader.Raft.LeadershipTerm);

        (leader.Raft.IsLeader, leader.Raft.Leader).Should().Be((false, (PeerMember?)null));
        await Until.True(() => leader.Raft.Disk.Stall.Contains("has not finished a write", StringComparison.Ordinal));
        stall.Release();
        _ = await write;
    }

    private static async Task<TestCluster> StartWithoutElectionsAsync(Action? beforeWrite)
    {
        var cluster = new TestCluster(3, options => options with
        {
            Timings = options.Timings with { ElectionTimeoutMin = TimeSpan.FromMinutes(10), ElectionTimeoutMax = TimeSpan.FromMinutes(20) },
            BeforeLogWrite = beforeWrite,
        });
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await Until.True(() => cluster.Nodes.All(node => node.Raft.Engine.Members.Count == 3));
        return cluster;
    }

    private static Task<VoteResponse> RequestVoteAsync(TestNode voter, TestNode candidate, long term, long lastIndex = 0) => voter.Connect().VoteAsync(
        new VoteRequest { Term = term, LastIndex = lastIndex, LastTerm = lastIndex, AskedToStand = true }, voter.From(candidate)).ResponseAsync;
}
