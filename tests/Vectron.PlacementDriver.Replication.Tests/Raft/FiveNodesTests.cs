using System.Diagnostics;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>A five-node cluster works while any three nodes are running. With fewer, it commits nothing.</summary>
public sealed class FiveNodesTests
{
    [Fact]
    [Trait("Category", "Long")]
    [Trait("Subject", "Consensus")]
    public async Task Write_OnLeaderWithOneFollower_IsNotCommitted()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        await cluster.PutKeysAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var leader = cluster.Leader;
        var stopped = cluster.Followers.Take(3).ToArray();
        await Task.WhenAll(stopped.Select(node => node.StopAsync()));

        var result = await leader.PutAsync("alone", "1");

        result.Should().BeNull("two of five are not a majority");
        leader.State.Values.Should().HaveCount(3);

        await Task.WhenAll(stopped.Select(node => node.StartAsync()));
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(1, "after");
        await cluster.WaitUntilInSyncAsync();
    }

    [Theory]
    [InlineData(3, HeartbeatResult.ReplicatedWithLeaderTerm)]
    [InlineData(4, HeartbeatResult.Replicated)]
    [InlineData(5, HeartbeatResult.Replicated)]
    public void PartialResponse_CountsTowardACommit_OnlyWithUpToThreeMembers(int members, HeartbeatResult expected) =>
        PartialResponses.PreventUnsafeCommit(HeartbeatResult.ReplicatedWithLeaderTerm, members).Should().Be(expected);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Append_ThatSendsOnlySomeEntries_DoesNotCountTowardTheCommitQuorum()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        var leader = cluster.Leader.Raft;
        var prevIndex = leader.LastIndex;
        _ = await Task.WhenAll(Enumerable.Range(0, 5_000).Select(i => cluster.Leader.PutAsync($"key{i}", "1")));
        var round = new ReplicationRound(leader.Engine.Members.First(member => member.IsRemote), leader.LeadershipTerm, prevIndex);

        var result = await leader.Engine.AuditTrail.ReadAsync(round, prevIndex + 1, leader.LastIndex, CancellationToken.None);

        // DotNext commits the median index of the first three responses. If it counted the response to this partial
        // append, it could commit entries that only two of five nodes have. So the result must be Replicated, which
        // does not count toward a commit.
        round.EntryCount.Should().BeLessThan(5_000);
        result.Should().Be(HeartbeatResult.Replicated);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ReplicationRounds_AfterAFollowerCaughtUp_DoNotWaitForTwoHungNodes()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        var leader = cluster.Leader;
        var (lagging, hung, stall) = (cluster.Followers.First(), cluster.Followers.Skip(2).ToArray(), new Stall());
        lagging.Faults.BeforeCall = method => method == "AppendEntries"
            ? throw new RpcException(new Status(StatusCode.Unavailable, "dropped by the test")) : Task.CompletedTask;
        _ = await Task.WhenAll(Enumerable.Range(0, 16_000).Select(i => leader.PutAsync($"key{i}", "1")));
        lagging.Faults.BeforeCall = null;
        var member = leader.Raft.Engine.Members.Single(member => member.Identity.NodeId == lagging.Options.NodeId);
        await TestWait.UntilAsync(() => member.MatchIndex == leader.Raft.LastIndex);
        Array.ForEach(hung, node => node.Faults.BeforeCall = method => method == "AppendEntries" ? stall.WaitAsync() : Task.CompletedTask);

        var startedAt = Stopwatch.GetTimestamp();
        for (var round = 0; round < 3; round++)
        {
            await leader.Raft.Engine.ForceReplicationAsync();
        }

        Stopwatch.GetElapsedTime(startedAt).Should().BeLessThan(TestCluster.Timings.AppendTimeout);
        stall.Release();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Writes_WithAnyTwoOfFiveNodesStopped_AreCommittedAndRetained()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        var pairs = Enumerable.Range(0, 5).SelectMany(first => Enumerable.Range(0, first).Select(second => (First: first, Second: second)));
        var written = 0;
        foreach (var (first, second) in pairs)
        {
            TestNode[] stopped = [cluster.Nodes[first], cluster.Nodes[second]];
            await Task.WhenAll(stopped.Select(node => node.StopAsync()));
            await cluster.WaitForLeaderAsync();

            await cluster.PutKeysAsync(5, $"without-{first}-{second}-");

            written += 5;
            await Task.WhenAll(stopped.Select(node => node.StartAsync()));
            await cluster.WaitForLeaderAsync();
        }

        await cluster.WaitUntilInSyncAsync();
        cluster.Nodes.Should().AllSatisfy(node => node.State.Values.Should().HaveCount(written));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task AddMember_DuringWrites_GrowsTheClusterFromThreeNodesToFive()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = cluster.Leader;
        await using var fourth = CreateJoiningNode(cluster, 4);
        await using var fifth = CreateJoiningNode(cluster, 5);
        await Task.WhenAll(fourth.StartAsync(), fifth.StartAsync());
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        var areMembersAdded = false;
        var writeTask = WriteAsync();

        (await leader.Raft.Membership.AddAsync(fourth.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        (await leader.Raft.Membership.AddAsync(fifth.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        Volatile.Write(ref areMembersAdded, true);
        var written = await writeTask;

        await Task.WhenAll(cluster.Followers.ToArray().Select(node => node.StopAsync()));
        (await leader.PutAsync("after-growth", "1")).Should().NotBeNull("three of five are a majority");
        await TestWait.UntilAsync(() => new[] { leader, fourth, fifth }.All(node => node.State.Values.Count == written + 1));

        async Task<int> WriteAsync()
        {
            var count = 0;
            for (; !Volatile.Read(ref areMembersAdded); count++)
            {
                (await leader.PutAsync($"key{count}", "1")).Should().NotBeNull();
            }

            return count;
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task AddMember_DuringWrites_GrowsTheClusterFromOneNodeToFive()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var first = cluster.Nodes[0];
        var ports = FreePorts.Take(4);
        var members = ports.Select((port, i) => new InitialMember((ulong)i + 2, PeerAddress.Parse($"localhost:{port}"))).ToArray();
        var joiningNodes = members.Select((member, i) => new TestNode(first.Options with
        {
            NodeId = member.NodeId,
            InitialMembers = [member, members[(i + 1) % 4], members[(i + 2) % 4]],
        })).ToArray();
        try
        {
            using var timeout = new CancellationTokenSource(TestWait.Timeout);
            var areMembersAdded = false;
            var writers = Enumerable.Range(0, 8).Select(writer => Task.Run(async () =>
            {
                var count = 0;
                for (; !Volatile.Read(ref areMembersAdded); count++)
                {
                    (await first.PutAsync($"w{writer}-{count}", "1")).Should().NotBeNull();
                }

                return count;
            })).ToArray();
            foreach (var joiningNode in joiningNodes)
            {
                await joiningNode.StartAsync();
                (await first.Raft.Membership.AddAsync(joiningNode.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
            }

            Volatile.Write(ref areMembersAdded, true);
            var written = (await Task.WhenAll(writers)).Sum();
            await TestWait.UntilAsync(() => joiningNodes.All(node => node.State.Values.Count == written && node.Raft.Engine.Members.Count == 5));

            await first.StopAsync();
            await joiningNodes[0].StopAsync();
            await TestWait.UntilAsync(() => joiningNodes.Skip(1).Any(node => node.Raft.IsLeader));
            (await joiningNodes.Skip(1).First(node => node.Raft.IsLeader).PutAsync("after", "1")).Should().NotBeNull();
        }
        finally
        {
            foreach (var joiningNode in joiningNodes)
            {
                await joiningNode.DisposeAsync();
            }
        }
    }

    private static TestNode CreateJoiningNode(TestCluster cluster, ulong nodeId) => new(cluster.Nodes[0].Options with
    {
        NodeId = nodeId,
        InitialMembers =
        [
            .. cluster.Nodes.Take(2).Select(node => new InitialMember(node.Options.NodeId, node.Options.Address)),
            new InitialMember(nodeId, PeerAddress.Parse($"localhost:{FreePorts.Take()}")),
        ],
    });

    /// <summary>Sends entries from the log to a member, like one of DotNext's replication rounds.</summary>
    private sealed class ReplicationRound(PeerMember member, long term, long prevIndex) : ILogEntryConsumer<IRaftLogEntry, HeartbeatResult>
    {
        public int EntryCount { get; private set; }

        public async ValueTask<HeartbeatResult> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            EntryCount = entries.Count;
            return (await member.AppendEntriesAsync<TEntry, TList>(term, entries, prevIndex, term, prevIndex, token)).Value.Result;
        }
    }
}
