using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>A message that changes between two nodes has no effect, and its receiver logs the sender.</summary>
public sealed class DamagedMessageTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Append_IsRefusedAndTheFollowerCatchesUp()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var follower = cluster.Followers.First();
        follower.Faults.DamageNext<AppendEntriesRequest>(
            request => request.Entries.Add(CreateEntry(request.Term, "wrong=1")));

        await cluster.PutKeysAsync(3);

        await cluster.WaitUntilInSyncAsync();
        follower.State.Values.Keys.Should().BeEquivalentTo("key0", "key1", "key2");
        HasLogged<AppendEntriesRequest>(follower, cluster.Leader).Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task AppendResponse_DoesNotChangeTheTerm()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());

        follower.Faults.DamageNext<AppendEntriesResponse>(response => response.Term = 100);

        await TestWait.UntilAsync(() => HasLogged<AppendEntriesResponse>(leader, follower));
        await cluster.PutKeysAsync(1);
        await cluster.WaitUntilInSyncAsync();
        leader.Raft.Term.Should().BeLessThan(100);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task SnapshotHeaderAndResponse_DoNotKeepTheFollowerFromCatchingUp()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());
        await follower.StopAsync();
        await cluster.PutUntilAsync(() => leader.Log.HasLineContaining("Installing snapshot"));
        follower.Faults.DamageNext<InstallSnapshotRequest>(part => part.Header.ConfigurationVersion += 1_000_000);
        follower.Faults.DamageNext<InstallSnapshotResponse>(response => response.Term++);

        await follower.StartAsync();

        await cluster.WaitUntilInSyncAsync();
        follower.Raft.Local.Members.Version.Should().Be(leader.Raft.Local.Members.Version);
        HasLogged<SnapshotHeader>(follower, leader).Should().BeTrue();
        await TestWait.UntilAsync(() => HasLogged<InstallSnapshotResponse>(leader, follower));
    }

    [Fact]
    public async Task OtherMessages_FailTheirCalls()
    {
        // The node calls itself, so that there are no other calls.
        await using var cluster = await TestCluster.StartSteadyAsync(1);
        var node = cluster.Leader;
        var self = node.Raft.Local.Identity;
        using var peer = new PeerChannel(self, node.Raft.Local, TestCluster.SteadyTimings, TimeProvider.System);
        var (timeout, token) = (TestWait.Timeout, CancellationToken.None);
        node.Raft.PeerHandlers.ReadIndex = (_, _) => Task.FromResult(new ReadIndexResponse());
        node.Raft.PeerHandlers.CompareState = (_, _) => Task.FromResult(new CompareStateResponse());
        node.Raft.PeerHandlers.ChangeMembers = (_, _) => Task.FromResult(new ChangeMembersResponse());
        node.Raft.PeerHandlers.Describe = () => new DescribeResponse();

        // Hello comes first, because a channel calls it too after a refusal.
        await CheckAsync<HelloResponse>(
            m => m.KnownIncarnations.Clear(),
            () => node.Raft.HelloClient.SendHelloAsync(self.NodeId, self.Address, isEmpty: false, token));
        await CheckAsync<VoteRequest>(m => m.Term++, () => peer.VoteAsync(new(), timeout, token));
        await CheckAsync<VoteResponse>(m => m.Granted = true, () => peer.VoteAsync(new(), timeout, token));
        await CheckAsync<PreVoteResponse>(m => m.Term++, () => peer.PreVoteAsync(new(), timeout, token));
        await CheckAsync<StandForElectionRequest>(m => m.Term++, () => peer.StandForElectionAsync(0, token));
        await CheckAsync<AskTermResponse>(m => m.Term++, () => peer.AskTermAsync(token));
        await CheckAsync<ReadIndexRequest>(m => m.Term++, () => peer.ReadIndexAsync(0, timeout, token));
        await CheckAsync<ReadIndexResponse>(m => m.CommitIndex++, () => peer.ReadIndexAsync(0, timeout, token));
        await CheckAsync<CompareStateRequest>(m => m.WantedIndex++, () => peer.CompareStateAsync(new(), token));
        await CheckAsync<DescribeResponse>(m => m.MaxFeatureLevel++, () => peer.DescribeAsync(timeout, token));
        await CheckAsync<ChangeMembersResponse>(m => m.Outcome = "Done", () => peer.ChangeMembersAsync(new(), token));
        await CheckAsync<ChangeMembersRequest>(
            m => m.NodeId++, () => peer.ChangeMembersAsync(new(), token), StatusCode.FailedPrecondition);

        async Task CheckAsync<T>(Action<T> damage, Func<Task> call, StatusCode expected = StatusCode.DataLoss)
            where T : IMessage
        {
            await call();
            node.Faults.DamageNext(damage);
            (await call.Should().ThrowAsync<RpcException>(typeof(T).Name)).Which.StatusCode.Should().Be(expected);
            HasLogged<T>(node, node).Should().BeTrue();
        }
    }

    private static bool HasLogged<T>(TestNode receiver, TestNode sender) =>
        receiver.Log.HasLineContaining("Warning 2022", $"from node {sender.Options.NodeId} ({typeof(T).Name})");
}
