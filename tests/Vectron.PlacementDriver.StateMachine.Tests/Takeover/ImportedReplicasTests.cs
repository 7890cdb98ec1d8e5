using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using static Vectron.PlacementDriver.Testing.States.ImportSamples;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>
/// Tests which replicas of an imported shard count as complete. The driver that the state was imported from may have
/// added empty replicas.
/// </summary>
public sealed class ImportedReplicasTests
{
    private TestCluster cluster = new();

    // The shard's replicas are on workers 1, 2 and 7, from oldest to newest. Each epoch after the first stands for one
    // membership change, and each change may have added an empty replica.
    [Theory]
    [InlineData(1, new ulong[] { 1, 2, 7 }, 7)]
    [InlineData(2, new ulong[] { 1, 2 }, 1)]
    [InlineData(3, new ulong[] { 1 }, 1)]
    [InlineData(4, new ulong[0], 7)]
    [InlineData(99, new ulong[0], 7)]
    public void Import_ShardWhoseMembersChanged_CountsOnlyTheOldestReplicasAsComplete(ulong epoch, ulong[] expectedCompleteReplicas, ulong expectedRouteLeaderId)
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Apply(ImportWithShards(Shard(5, 0, ulong.MaxValue, epoch, 1, 2, 7) with { LeaderId = 7 })).IsAccepted.Should().BeTrue();

        var shard = cluster.Shard(5);
        shard.Replicas.Where(id => cluster.Current.IsCredible(shard, id)).Should().Equal(expectedCompleteReplicas);
        ShardRouter.GetRoute(cluster.Current, shard).Shard.LeaderId.Should().Be(expectedRouteLeaderId, "the route prefers a complete replica, and names the actual leader if none is known to be complete");
    }

    [Fact]
    public void Import_SingleReplica_CountsAsComplete()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Apply(ImportWithShards(Shard(5, 0, ulong.MaxValue, 3, 7)));

        cluster.Current.IsCredible(cluster.Shard(5), 7).Should().BeTrue("there is no other replica that could hold more data");
    }

    [Fact]
    public void Import_ReplicasThatMayHaveBeenAdded_AreLateButNotExpendable()
    {
        cluster.Apply(ImportWithShards(Shard(5, 0, ulong.MaxValue, 2, 1, 2, 7)) with { Workers = [Worker(1), Worker(2), Worker(7)] });

        cluster.Current.GetReplicas(cluster.Shard(5)).Select(replica => (replica.Reason, replica.IsNewcomer))
            .Should().Equal((CopyReason.None, false), (CopyReason.None, false), (CopyReason.Late, false));
    }

    [Fact]
    public void Import_EveryReplicaMayBeEmpty_KeepsAllReplicasUntilOneIsProvenComplete()
    {
        cluster = new(Level4.ProvenRemovals);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Apply(ImportWithShards(Shard(5, 0, ulong.MaxValue, 9, 1, 2, 7)) with { Workers = [Worker(1), Worker(2), Worker(7), Worker(8)] });
        cluster.Apply(new DrainWorker(1)).Message.ToString().Should().Contain("might be empty");

        ReportVectorCount(1, 10);
        ReportVectorCount(2, 300);
        IsCredible(2).Should().BeFalse("worker 7 may hold more vectors");
        ReportVectorCount(7, 300);
        ReportVectorCount(2, 300);
        ReportVectorCount(1, 10);

        (IsCredible(1), IsCredible(2), IsCredible(7)).Should().Be((false, true, true));
        ShardRouter.GetRoute(cluster.Current, cluster.Shard(5)).Shard.LeaderId.Should().Be(2, "the actual leader, worker 1, holds fewer vectors than worker 2");

        bool IsCredible(ulong worker) => cluster.Current.IsCredible(cluster.Shard(5), worker);

        void ReportVectorCount(ulong worker, long vectors) => cluster.Apply(TestCluster.Heartbeat(worker) with
        {
            RunningShards = [5],
            Leaders = [new ShardLeaderReport(5, 1)],
            ShardLoads = [new ShardLoad(5, vectors, 0)],
        }).IsAccepted.Should().BeTrue();
    }
}
