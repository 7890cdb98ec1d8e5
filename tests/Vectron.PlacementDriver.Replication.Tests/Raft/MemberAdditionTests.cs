using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests the refusal to add a node that already has data.</summary>
public sealed class MemberAdditionTests
{
    [Theory]
    [InlineData(false, "has Raft data but no cluster id yet, as after an interrupted 'members add'")]
    [InlineData(true, "holds the data of another cluster")]
    public async Task Add_OfANodeWithEntries_IsRefusedWithTheCause(bool hasClusterId, string cause)
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var leader = cluster.Leader;
        leader.Raft.Directory.BindToCluster(new string('a', 32));
        var member = TestCluster.CreateMembers(2)[1];
        await using var newcomer = new TestNode(leader.Options with { NodeId = 2, InitialMembers = [member] });
        await newcomer.StartAsync();
        await TestWait.UntilAsync(() => newcomer.Raft.LastIndex > 0);
        if (hasClusterId)
        {
            newcomer.Raft.Directory.BindToCluster(new string('b', 32));
        }

        var administration = new MemberAdministration(leader.Raft, survey: null!, [], getFeatureLevel: () => 1);
        var result = await administration.AddAsync(2, $"{member.Address}", dryRun: false, CancellationToken.None);

        result.Message.Should().Contain(cause);
        leader.Raft.Local.Members.Count.Should().Be(1);
    }
}
