using Vectron.PlacementDriver.Replication.Tests.Network;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using static Vectron.PlacementDriver.Replication.Tests.Elections.ElectionCluster;

namespace Vectron.PlacementDriver.Replication.Tests.Elections;

public sealed class FirstElectionTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task NewCluster_ElectsTheLowestIdWithoutATimeout(int size)
    {
        await using var cluster = await StartAsync(size);

        (cluster.Leader.Raft.IsLeader, cluster.Leader.Raft.Term).Should().Be((true, 1L));
        await TestWait.UntilAsync(() => CountEvents(cluster.Leader, StoodFirst) == 1);
        cluster.Followers.Should().OnlyContain(node => CountEvents(node, StoodFirst) == 0);
    }

    // The timeout exceeds the uptime of most machines, as an ordinary one does right after a boot.
    [Fact]
    public async Task NewCluster_WithAnElectionTimeoutAboveTheUptime_ElectsALeader()
    {
        var timeout = TimeSpan.FromDays(3);
        var timings = Timings with { ElectionTimeoutMin = timeout, ElectionTimeoutMax = timeout * 1.1 };
        await using var cluster = new MemoryCluster(3, timings: timings);

        await cluster.StartAsync();

        (await cluster.CommitAsync(cluster.Nodes, "first")).Should().BeSameAs(cluster.Nodes[0]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task LowestId_WaitsUntilTheOthersHaveTheMemberList()
    {
        await using var cluster = new MemoryCluster(3, timings: Timings);
        var (lowest, answers, callCount) = (cluster.Nodes[0], new Stall(), 0);
        lowest.Faults.BeforeCall = _ => answers.WaitAsync();
        cluster.Nodes[1].Faults.BeforeCall = _ => Task.FromResult(
            lowest.Raft?.Local.IsAdmitted == true ? Interlocked.Increment(ref callCount) : 0);
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));

        await TestWait.UntilAsync(() => Volatile.Read(ref callCount) > 3);
        CountEvents(lowest, StoodFirst).Should().Be(0);
        answers.Release();

        (await cluster.CommitAsync(cluster.Nodes, "first")).Should().BeSameAs(lowest);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task NewCluster_WhoseLowestIdStops_ElectsAnotherNode()
    {
        await using var cluster = new MemoryCluster(3);
        var preVotes = new Stall();
        var others = cluster.Nodes.RemoveAt(0);
        foreach (var node in cluster.Nodes)
        {
            node.Faults.BeforeCall = method => method == "PreVote" ? preVotes.WaitAsync() : Task.CompletedTask;
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await TestWait.UntilAsync(() => others.All(node => node.Raft.Local.IsAdmitted));
        await cluster.Nodes[0].StopAsync();
        preVotes.Release();

        var leader = await cluster.CommitAsync(others, "first");

        CountEvents(leader, StoodFirst).Should().Be(0);
    }
}
