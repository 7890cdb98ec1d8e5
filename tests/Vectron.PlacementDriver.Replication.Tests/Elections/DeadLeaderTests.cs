using System.Net.Sockets;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using static Vectron.PlacementDriver.Replication.Tests.Elections.ElectionCluster;

namespace Vectron.PlacementDriver.Replication.Tests.Elections;

/// <summary>Tests the early election after the leader's process has ended.</summary>
[Trait("Subject", "Consensus")]
public sealed class DeadLeaderTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public async Task Followers_TakeTurnsByIdAndOnlyTheFirstStands(int size)
    {
        await using var cluster = await StartAsync(size);
        var followers = cluster.Followers;

        await cluster.Memory.KillAsync(cluster.Leader);

        await WaitForRefusalAsync(followers);
        followers.Select(node => GetClock(node).Turn!.Value).Should().Equal(Enumerable.Range(0, size - 1));
        await StandAndWinAsync(cluster, followers[0]);
        foreach (var later in followers.Skip(1))
        {
            (await TakeTurnAsync(later)).Should().BeFalse("a new term has begun");
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FirstFollower_ThatIsBehind_LosesToTheSecond()
    {
        await using var cluster = await StartAsync(3);
        var (behind, second) = (cluster.Followers[0], cluster.Followers[1]);
        cluster.Reject(behind);
        _ = cluster.ResetStream(behind);
        await WaitForRefusalAsync(behind);
        _ = await cluster.Memory.CommitAsync([cluster.Leader], "missed");

        await cluster.Memory.KillAsync(cluster.Leader);

        await WaitForRefusalAsync(second);
        await StandAndLoseAsync(behind);
        await StandAndWinAsync(cluster, second);
        behind.State.Values.Should().ContainKey("missed");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FirstFollower_ThatIsDown_LeavesTheElectionToTheSecond()
    {
        await using var cluster = await StartAsync(5);
        await cluster.Followers[0].StopAsync();

        await cluster.Memory.KillAsync(cluster.Leader);

        await WaitForRefusalAsync(cluster.Followers[1..]);
        await StandAndWinAsync(cluster, cluster.Followers[1]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FirstFollower_ThatIsExcluded_VotesButDoesNotStand()
    {
        await using var cluster = await StartAsync(3);
        var excluded = cluster.Followers[0];
        await excluded.Raft.QuarantineAsync(new StateMismatch(1, "ours", "theirs"), CancellationToken.None);

        await cluster.Memory.KillAsync(cluster.Leader);

        (await TakeTurnAsync(excluded)).Should().BeFalse();
        await StandAndWinAsync(cluster, cluster.Followers[1]);
        excluded.Raft.Engine.Standby.Should().BeTrue();
    }

    [Fact]
    public async Task Voter_ThatHasNotSeenTheRefusal_DeniesTheEarlyCandidate()
    {
        await using var cluster = await StartAsync(3);
        var (candidate, voter) = (cluster.Followers[0], cluster.Followers[1]);
        cluster.Reject(voter, SocketError.HostNotFound);

        await cluster.Memory.KillAsync(cluster.Leader);

        await StandAndLoseAsync(candidate);
        (await WouldVoteAsync(voter, candidate)).Should().BeFalse();
    }

    [Fact]
    public async Task Voter_ThatIsStillWriting_GrantsThePreVote()
    {
        await using var cluster = await StartAsync(3);
        var (candidate, voter) = (cluster.Followers[0], cluster.Followers[1]);
        cluster.Memory.SetWriteDelay(voter, Timeout.InfiniteTimeSpan);
        _ = await cluster.Memory.CommitAsync([cluster.Leader], "slow");
        await TestWait.UntilAsync(() => cluster.Memory.HasDelayedWrite);

        await cluster.Memory.KillAsync(cluster.Leader);

        await WaitForRefusalAsync(voter);
        (await WouldVoteAsync(voter, candidate)).Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task PlannedStop_NeedsNoEarlyElection()
    {
        await using var cluster = await StartAsync(3);
        var transfer = cluster.Leader.Raft.LeadershipTransfer;
        (await transfer.TransferBeforeShutdownAsync(CancellationToken.None)).Should().BeTrue();
        await cluster.WriteToAllAsync("transferred");

        await cluster.Memory.KillAsync(cluster.Leader);

        await cluster.WriteToAllAsync("after");
        cluster.Followers.Should().OnlyContain(node => node.Raft.Term == 2 && GetClock(node).Turn == null);
    }

    private static async Task StandAndWinAsync(ElectionCluster cluster, TestNode node)
    {
        (await TakeTurnAsync(node)).Should().BeTrue();
        await cluster.WriteToAllAsync("after");
        (node.Raft.IsLeader, node.Raft.Term).Should().Be((true, 2L));
        node.State.Values.Should().ContainKey("before");
    }
}
