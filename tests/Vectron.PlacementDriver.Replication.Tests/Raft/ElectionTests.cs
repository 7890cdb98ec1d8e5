using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests elections that would fail or be slow with the unmodified DotNext Raft library.</summary>
public sealed class ElectionTests
{
    [Fact]
    [Trait("Category", "Long")]
    [Trait("Subject", "Consensus")]
    public async Task Election_WhenOneNodeHasALongerLogAndTheOtherALaterTerm_ElectsTheNodeWithTheLongerLog()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var (oldLeader, longerLogNode, laterTermNode) = (cluster.Leader, cluster.Followers.First(), cluster.Followers.Last());
        var (term, lastIndex) = (oldLeader.Raft.Term, oldLeader.Raft.LastIndex);
        var (longerLogHeaders, laterTermHeaders) = (longerLogNode.CreateHeadersFrom(oldLeader), laterTermNode.CreateHeadersFrom(oldLeader));
        longerLogNode.Faults.BlockedCallerId = laterTermNode.Options.NodeId;
        laterTermNode.Faults.BlockedCallerId = longerLogNode.Options.NodeId;
        await oldLeader.StopAsync();

        // Pose as the old leader. The large sequence number keeps the first request from being rejected as stale.
        _ = await longerLogNode.CreatePeerClient().AppendEntriesAsync(
            new AppendEntriesRequest { Term = term, PrevIndex = lastIndex, PrevTerm = term, Sequence = 1L << 40, Entries = { CreateEntry(term, "only=here") } }, longerLogHeaders);
        _ = await laterTermNode.CreatePeerClient().AppendEntriesAsync(new AppendEntriesRequest { Term = term + 5, PrevIndex = lastIndex, PrevTerm = term, Sequence = 1 }, laterTermHeaders);
        (longerLogNode.Raft.LastIndex, longerLogNode.Raft.Term, laterTermNode.Raft.LastIndex, laterTermNode.Raft.Term).Should().Be((lastIndex + 1, term, lastIndex, term + 5));

        (longerLogNode.Faults.BlockedCallerId, laterTermNode.Faults.BlockedCallerId) = (0, 0);

        await TestWait.UntilAsync(() => laterTermNode.State.Values.ContainsKey("only"));
        cluster.Leader.Should().BeSameAs(longerLogNode);
    }

    [Fact]
    public async Task JoiningNode_RestartedWithASingleNodeMemberList_KeepsItsTerm()
    {
        await using var joiningNode = await StartAsync();
        var singleNodeList = new Replication.Storage.MemberConfiguration([new(1, joiningNode.LeaderCaller.FromIncarnation, PeerAddress.Parse("localhost:1"))]);
        var memberListEntry = new LogEntry { Term = 3, IsConfiguration = true, Data = Google.Protobuf.ByteString.CopyFrom(singleNodeList.Bytes.Span) };
        _ = await joiningNode.AppendAsync(3, 0, 0, 1, memberListEntry);
        await TestWait.UntilAsync(() => joiningNode.Node.Raft.Local.Members.Count == 1);

        await joiningNode.Node.RestartAsync();

        joiningNode.Node.Raft.Term.Should().Be(3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task NewLeader_InItsFirstReplicationRound_IsNotRejectedByAnyFollower()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var outcomes = new System.Collections.Concurrent.ConcurrentQueue<AppendOutcome>();
        foreach (var node in cluster.Nodes)
        {
            node.Faults.OnAppendResponse = response => outcomes.Enqueue(response.Outcome);
        }

        (await cluster.Leader.Raft.LeadershipTransfer.TransferAsync(CancellationToken.None)).Should().BeTrue();
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();

        outcomes.Should().NotBeEmpty().And.NotContain(AppendOutcome.Rejected);
    }

    [Fact]
    public async Task Vote_InAHigherTerm_NeedsOneDiskWriteAndSurvivesARestart()
    {
        var diskWriteCount = 0;
        await using var cluster = await StartWithoutElectionsAsync(() => Interlocked.Increment(ref diskWriteCount));
        var (voter, candidate, otherCandidate) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);

        (await RequestVoteAsync(voter, candidate, term: 5)).Granted.Should().BeTrue();

        diskWriteCount.Should().Be(1);
        await voter.RestartAsync();
        (await RequestVoteAsync(voter, otherCandidate, term: 5)).Granted.Should().BeFalse();
        (await RequestVoteAsync(voter, candidate, term: 5)).Granted.Should().BeTrue();
    }

    [Fact]
    public async Task Vote_DeniedToACandidateWithAStaleLog_CanBeGrantedToAnotherCandidate()
    {
        await using var cluster = await StartWithoutElectionsAsync(beforeWrite: null);
        var (voter, staleCandidate, otherCandidate) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        _ = await voter.CreatePeerClient().AppendEntriesAsync(new AppendEntriesRequest { Term = 1, Sequence = 1, Entries = { CreateEntry(1, "a=1") } }, voter.CreateHeadersFrom(otherCandidate));

        (await RequestVoteAsync(voter, staleCandidate, term: 5)).Granted.Should().BeFalse();

        voter.Raft.Term.Should().Be(5);
        (await RequestVoteAsync(voter, otherCandidate, term: 5, lastIndex: 1)).Granted.Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Voter_WhilePersistingItsVote_DelaysTheResponseAndRejectsPreVotes()
    {
        var stall = new Stall();
        await using var cluster = await StartWithoutElectionsAsync(() => stall.WaitAsync().GetAwaiter().GetResult());
        var (voter, candidate, otherCandidate) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        var vote = RequestVoteAsync(voter, candidate, term: 1);
        await stall.Entered;

        var preVote = await voter.CreatePeerClient().PreVoteAsync(new VoteRequest { AskedToStand = true, Term = 1 }, voter.CreateHeadersFrom(otherCandidate));

        (preVote.Outcome, vote.IsCompleted).Should().Be((PreVoteOutcome.RejectedByFollower, false));
        stall.Release();
        (await vote).Granted.Should().BeTrue();
        (await voter.CreatePeerClient().PreVoteAsync(new VoteRequest { AskedToStand = true, Term = 1 }, voter.CreateHeadersFrom(otherCandidate))).Outcome.Should().Be(PreVoteOutcome.Accepted);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Leader_WhoseDiskHangs_StopsReportingLeadershipAfterANewElection()
    {
        var stall = new Stall();
        var hungNodeId = 0UL;
        await using var cluster = await TestCluster.StartAsync(3, options => options with
        {
            BeforeLogWrite = () => (Volatile.Read(ref hungNodeId) == options.NodeId ? stall.WaitAsync() : Task.CompletedTask).GetAwaiter().GetResult(),
        });
        var leader = cluster.Leader;
        Volatile.Write(ref hungNodeId, leader.Options.NodeId);
        var write = leader.PutAsync("a", "1");

        await TestWait.UntilAsync(() => leader.Raft.Term > leader.Raft.LeadershipTerm);

        (leader.Raft.IsLeader, leader.Raft.Leader).Should().Be((false, (PeerMember?)null));
        await TestWait.UntilAsync(() => leader.Raft.Disk.StallMessage.Contains("has not finished a write", StringComparison.Ordinal));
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

        // The first node stands at once in a new cluster, so the others must not answer it.
        foreach (var node in cluster.Nodes.Skip(1))
        {
            node.Faults.DropPreVotes();
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await TestWait.UntilAsync(() => cluster.Nodes.All(node => node.Raft.Engine.Members.Count == 3));
        return cluster;
    }

    // AskedToStand means that the leader asked the candidate to start this election. The voter may then vote at once,
    // even if it has recently heard from a leader.
    private static Task<VoteResponse> RequestVoteAsync(TestNode voter, TestNode candidate, long term, long lastIndex = 0) => voter.CreatePeerClient().VoteAsync(
        new VoteRequest { Term = term, LastIndex = lastIndex, LastTerm = lastIndex, AskedToStand = true }, voter.CreateHeadersFrom(candidate)).ResponseAsync;
}
