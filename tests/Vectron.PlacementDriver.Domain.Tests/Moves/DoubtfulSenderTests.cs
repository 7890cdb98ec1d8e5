using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>A new replica counts as complete only if the leader that sent its snapshot was complete.</summary>
public sealed class DoubtfulSenderTests
{
    [Fact]
    public void Leader_ThatTurnsOutToBeIncomplete_DoesNotMakeTheNewReplicaCountAsComplete()
    {
        var cluster = OneMove.Adding();
        foreach (var id in OneMove.Members)
        {
            OneMove.Beat(cluster, id, epoch: 2, index: 150);
        }

        cluster.Register(2);
        OneMove.Beat(cluster, 1, epoch: 2, index: 300);
        OneMove.Beat(cluster, 3, epoch: 2, index: 300);
        var shard = cluster.Shard(1);
        cluster.Put(shard with { Move = shard.Move! with { SentVectors = true } });

        cluster.UnixMs += 10_000;
        OneMove.Beat(cluster, 2, epoch: 2, index: 300);

        cluster.Shard(1).LeaderId.Should().Be(2);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        cluster.Shard(1).Move!.SentVectors.Should().BeFalse();
    }

    [Fact]
    public void NewReplica_WhoseLeaderChangesToAnIncompleteOneDuringCatchUp_IsNotComplete()
    {
        var cluster = CreateClusterAddingAReplica(WorkerCapability.FullSnapshots);
        cluster.Put(cluster.Shard(1) with { CompleteCopies = [1, 2] });
        Report(cluster, 4, leader: 2, vectors: 0);

        foreach (var id in (ulong[])[1, 2, 3])
        {
            Report(cluster, id, leader: 3, vectors: 150);
        }

        cluster.Shard(1).LeaderId.Should().Be(3, "worker 3 may be empty and now sends its data to worker 4");
        cluster.Current.IsComplete(cluster.Shard(1), 4).Should().BeFalse();
    }

    [Fact]
    public void NewReplica_WhoseWorkerAnnouncesFullSnapshotsOnlyAfterARestart_IsNotComplete()
    {
        var cluster = CreateClusterAddingAReplica();
        cluster.Register(4, "", WorkerCapability.FullSnapshots);
        OneMove.Beat(cluster, 2, epoch: 2, index: 150);
        OneMove.Beat(cluster, 2, epoch: 2, index: 150, members: [1, 2, 3, 4]);
        OneMove.Beat(cluster, 4, epoch: 2, index: 150);
        OneMove.Beat(cluster, 4, epoch: 2, index: 150);

        cluster.Shard(1).Move.Should().BeNull("the new replica has caught up");
        cluster.Current.IsComplete(cluster.Shard(1), 4).Should().BeFalse();
    }

    private static TestCluster CreateClusterAddingAReplica(params string[] capabilities)
    {
        var cluster = TestCluster.WithWorkers(0, new() { ShardsPerCollection = 1 });
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var number = 1; number <= 3; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.Beat((ulong)number);
        }

        cluster.Create("docs");
        cluster.Register(4, "", capabilities);
        cluster.Beat(4);
        foreach (var id in OneMove.Members)
        {
            OneMove.Beat(cluster, id, epoch: 1, index: 150);
        }

        cluster.Do(new SetCollectionPlacement("docs", 5, CollectionPlacement.Anywhere, Forced: false));
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.FillUp, 0, 4, 1, CodedMessage.OfText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        foreach (var id in (ulong[])[1, 3, 4, 2])
        {
            OneMove.Beat(cluster, id, epoch: 1, index: id == 4 ? 0UL : 150);
        }

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        return cluster;
    }

    private static void Report(TestCluster cluster, ulong worker, ulong leader, long vectors) =>
        cluster.Do(OneMove.Report(worker, epoch: 2, index: worker == 4 ? 0UL : 150, leader) with { ShardLoads = [new ShardLoad(1, vectors, 0)] });
}
