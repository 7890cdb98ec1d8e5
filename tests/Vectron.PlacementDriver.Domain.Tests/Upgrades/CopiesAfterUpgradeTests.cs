using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Upgrades;

public sealed class CopiesAfterUpgradeTests
{
    [Fact]
    public void Raise_AfterAReplicaWasMoved_CountsOnlyTheInitialMembersAsComplete()
    {
        var cluster = TestCluster.WithWorkers(
            4, new ClusterSettings { ShardsPerCollection = 1, CatchUpWaitMs = 30_000 }, FeatureLevels.First);
        cluster.Create("docs");
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs;
        Beat(epoch: 1, 1, 2, 3);
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.OfText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        Beat(epoch: 1, 1, 3, 4, 2);
        Beat(epoch: 2, 2);
        OneMove.Beat(cluster, 2, epoch: 2, index: 150, members: [1, 2, 3, 4]);
        cluster.Shard(1).Replicas.Should().Contain(4);
        cluster.Current.IsComplete(cluster.Shard(1), 4).Should().BeTrue("completeness is not tracked below this level");

        cluster.Do(new RaiseFeatureLevel(FeatureLevels.CompleteCopies)).IsAccepted.Should().BeTrue();
        Beat(epoch: 2, 1, 2, 3, 4);

        cluster.Shard(1).Replicas.Where(id => cluster.Current.IsComplete(cluster.Shard(1), id)).Should().BeEquivalentTo([1ul, 2ul, 3ul]);

        void Beat(ulong epoch, params ulong[] workers)
        {
            foreach (var id in workers)
            {
                OneMove.Beat(cluster, id, epoch, index: 150);
            }
        }
    }

    [Fact]
    public void Members_WithNoInitialMemberLeft_CountAsCompleteOnceAllVectorCountsAreEqual()
    {
        var cluster = TestCluster.WithWorkers(5, new ClusterSettings { ShardsPerCollection = 1 });
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Create("docs");
        cluster.Put(cluster.Shard(1) with { BootstrapMembers = [4, 5] });
        ReportVectorCount(1);
        ReportVectorCount(2);
        cluster.Current.IsComplete(cluster.Shard(1), 2).Should().BeFalse("worker 3 may hold more vectors");

        ReportVectorCount(3);

        cluster.Current.IsComplete(cluster.Shard(1), 3).Should().BeTrue();

        void ReportVectorCount(ulong worker) => cluster.Do(OneMove.Report(worker, epoch: 1, index: 300, leader: 2) with
        {
            ShardLoads = [new ShardLoad(1, 290, 0)],
        });
    }
}
