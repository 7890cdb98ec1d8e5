using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>
/// Tests that lowering the replication factor to 1 never removes the last complete copy. The shard is on workers 1, 2
/// and 3, and worker 2 leads it. All workers send snapshots that contain all vectors. A replica can still be
/// incomplete, because it may have received an empty snapshot before the workers gained that capability.
/// </summary>
public sealed class LastCopyTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(0, new() { ShardsPerCollection = 1 });

    public LastCopyTests()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var number = 1; number <= 3; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs;
        SendHeartbeats(1, 3, 2);
        cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));
        var result = new ScrubResult(cluster.Current.Revision, AppliedIndex: 150, [], []);
        cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3], [], result)]));
    }

    [Fact]
    public void Removal_OfTheOnlyCompleteReplica_IsRefused()
    {
        cluster.SetReasons(1, CopyReason.Gap, 1, 3);

        StartRemovalOfWorker2().Reason.Should().Be(RejectionReason.Outdated);
    }

    [Fact]
    public void Removal_OfAReplicaThatLaterBecomesTheOnlyCompleteCopy_KeepsTheReplica()
    {
        StartRemovalOfWorker2().Should().Be(CommandOutcome.Accepted(1));
        cluster.SetReasons(1, CopyReason.Gap, 1, 3);

        SendHeartbeats(1, 3, 2);

        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3);
    }

    private CommandOutcome StartRemovalOfWorker2() =>
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Trim, 2, 0, 1, CodedMessage.FromText("why"))]));

    private void SendHeartbeats(params ulong[] workers)
    {
        foreach (var id in workers)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index: 150);
        }
    }
}
