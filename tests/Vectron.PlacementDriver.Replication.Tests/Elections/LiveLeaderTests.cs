using System.Net.Sockets;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using static Vectron.PlacementDriver.Replication.Tests.Elections.ElectionCluster;

namespace Vectron.PlacementDriver.Replication.Tests.Elections;

/// <summary>Tests that the signs of a dead leader do no harm when the leader is alive.</summary>
public sealed class LiveLeaderTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task ResetStreams_WhenThePortRejectsNobody_KeepTheTerm()
    {
        await using var cluster = await StartAsync(3);

        // The streams are reset in turn, because DotNext's leader resigns if one round fails on a majority.
        foreach (var follower in cluster.Followers)
        {
            var keptBefore = CountEvents(follower, KeptTimer);
            var reconnection = cluster.ResetStream(follower);

            await TestWait.UntilAsync(() => CountEvents(follower, KeptTimer) > keptBefore);
            (await WouldVoteAsync(follower, cluster.Followers.Single(node => node != follower))).Should().BeFalse();
            await ReconnectAsync(cluster, reconnection);
        }

        cluster.Followers.Should().OnlyContain(node => GetClock(node).Turn == null);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public async Task ResetStreams_WhenThePortRejectsOneFollower_KeepTheTermAndLetItStandOnce(int size)
    {
        await using var cluster = await StartAsync(size);
        var follower = cluster.Followers[0];
        cluster.Reject(follower);

        var reconnection = cluster.ResetStream(follower);
        await StandAndLoseAsync(follower);
        await ReconnectAsync(cluster, reconnection);
        reconnection = cluster.ResetStream(follower);

        (await TakeTurnAsync(follower)).Should().BeFalse("it has already stood in this term");
        (await WouldVoteAsync(follower, cluster.Followers[1])).Should().BeTrue("the leader might be dead this time");
        await ReconnectAsync(cluster, reconnection);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ResetStreams_WhenThePortRejectsAll_ReplaceTheLeaderWithoutAStaleRead()
    {
        await using var cluster = await StartAsync(3);
        Array.ForEach(cluster.Followers, follower => cluster.Reject(follower));
        var reconnections = cluster.Followers.Select(cluster.ResetStream).ToList();
        await WaitForRefusalAsync(cluster.Followers);

        (await TakeTurnAsync(cluster.Followers[0])).Should().BeTrue();
        var successor = await cluster.Memory.CommitAsync(cluster.Followers, "after");
        var staleRead = cluster.Leader.Raft.ProveLeadershipAsync(witness: default, CancellationToken.None).AsTask();
        var staleWrite = cluster.Leader.PutAsync("stale", "1");
        reconnections.ForEach(reconnection => reconnection.Release());

        (await staleRead).Should().BeNull();
        (await staleWrite).Should().BeNull();
        successor.State.Values.Should().ContainKey("before").And.NotContainKey("stale");
    }

    [Fact]
    public async Task Append_DuringTheProbe_KeepsTheContact()
    {
        await using var cluster = await StartAsync(3);
        var follower = cluster.Followers[0];
        var probe = new Stall();
        cluster.BeforeConnect(follower, cluster.Leader, async () =>
        {
            await probe.WaitAsync();
            throw new SocketException((int)SocketError.ConnectionRefused);
        });
        var reconnection = cluster.ResetStream(follower);
        await probe.Entered;
        var keptBefore = CountEvents(follower, KeptTimer);

        await ReconnectAsync(cluster, reconnection);
        probe.Release();

        await TestWait.UntilAsync(() => CountEvents(follower, KeptTimer) > keptBefore);
        GetClock(follower).Turn.Should().BeNull();
        (await WouldVoteAsync(follower, cluster.Followers[1])).Should().BeFalse();
    }

    [Fact]
    public async Task Append_BeforeTheFollowersTurn_CancelsItsElection()
    {
        await using var cluster = await StartAsync(3);
        var follower = cluster.Followers[0];
        cluster.Reject(follower);
        var reconnection = cluster.ResetStream(follower);
        await WaitForRefusalAsync(follower);

        await ReconnectAsync(cluster, reconnection);

        (await TakeTurnAsync(follower)).Should().BeFalse();
        (await WouldVoteAsync(follower, cluster.Followers[1])).Should().BeFalse();
    }

    // Lets the leader reconnect, and checks that it still leads everyone in its first term.
    private static async Task ReconnectAsync(ElectionCluster cluster, Stall reconnection)
    {
        reconnection.Release();
        await cluster.WriteToAllAsync($"after{cluster.Leader.Raft.LastIndex}");
        cluster.Memory.Nodes.Should().OnlyContain(node => node.Raft.Term == 1);
    }
}
