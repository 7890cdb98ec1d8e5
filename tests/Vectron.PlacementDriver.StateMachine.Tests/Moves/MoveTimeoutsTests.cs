using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using static Vectron.PlacementDriver.Testing.States.MoveScenario;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>
/// Tests the timeouts of a move that takes shard 1 from worker 1 to worker 4. Each retry doubles the timeout. What
/// happens after the last retry depends on the phase. The numbers passed to <see cref="ExpectRetries"/> are the waits
/// before each retry, as multiples of the initial timeout.
/// </summary>
public sealed class MoveTimeoutsTests
{
    private static readonly long TimeoutMs = ClusterSettings.Default.MovePatienceMs;

    [Fact]
    public void StartingPhase_WithoutProgress_IsRetriedThreeTimesWithBackoffAndThenAbandoned()
    {
        var cluster = CreateInStartingPhase();

        ExpectRetries(cluster, 1, 2, 4);
        ExpectActionAfter(cluster, 8 * TimeoutMs, MoveAction.GiveUp);

        cluster.Shard(1).Move.Should().BeNull();
        cluster.Shard(1).Replicas.Should().Equal(InitialMembers);
        cluster.Shard(1).FormerHosts.Should().ContainSingle(former => former.WorkerId == 4 && !former.WasMember, "worker 4 may be tried again later");
    }

    [Fact]
    public void Target_ThatRepeatedlyFailsToStart_IsRecordedOnceAsAFormerHost()
    {
        var cluster = CreateWithLeader();
        for (var attempt = 0; attempt < 3; attempt++)
        {
            cluster.UnixMs += MoveLimits.FailureCooldownMs;
            cluster.Apply(TestCluster.Heartbeat(4));
            cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
            ExpectRetries(cluster, 1, 2, 4);
            ExpectActionAfter(cluster, 8 * TimeoutMs, MoveAction.GiveUp);
        }

        cluster.Shard(1).FormerHosts.Should().ContainSingle().Which.UnixMs.Should().Be(cluster.UnixMs);
    }

    [Fact]
    public void AddingPhase_WithoutProgress_IsRetriedSixTimesAndThenRolledBack()
    {
        var cluster = CreateInAddingPhase();

        ExpectRetries(cluster, 1, 2, 4, 8, 16, 32);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        ExpectActionAfter(cluster, 64 * TimeoutMs, MoveAction.RollBack);

        cluster.Shard(1).Move.Should().BeEquivalentTo(new { Phase = MovePhase.RemovalDue, SourceId = 4UL, TargetId = 0UL, IsRollBack = true });
    }

    [Theory]
    [InlineData(false, MoveAction.Retry)]
    [InlineData(true, MoveAction.RollBack)]
    public void CatchUp_OfAHungReplica_IsRolledBackOnlyIfAnotherWorkerIsEligible(bool hasAnotherEligibleWorker, MoveAction expected)
    {
        var cluster = CreateInCatchingUpPhase();
        if (hasAnotherEligibleWorker)
        {
            cluster.Register(5);
            cluster.SendHeartbeat(5);
        }

        cluster.Apply(new MarkHungReplicas([new HungReplicas(4, [1])]));

        ExpectRetries(cluster, 1, 2, 4, 8, 16, 32);
        ExpectActionAfter(cluster, 64 * TimeoutMs, expected);
    }

    [Fact]
    public void Start_WhenAReplicaDies_LeavesTheTargetFreeForTheRepair()
    {
        var cluster = CreateInStartingPhase();
        cluster.MarkDown(3);

        ExpectActionAfter(cluster, 0, MoveAction.Cancel);

        MovePlanner.Plan(cluster.Current).Should().ContainSingle().Which.Should().Match<MoveStart>(move => move.SourceId == 3 && move.TargetId == 4);
    }

    [Fact]
    public void Removal_WhileTheNewReplicaRestartsAfterCatchingUp_IsRetried()
    {
        var cluster = CreateInRemovalDuePhase();
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.SetShard(cluster.Shard(1) with { CopyRecords = null });
        cluster.UnixMs += TimeoutMs;
        cluster.Register(4);

        ExpectActionAfter(cluster, 0, MoveAction.Retry);
    }

    [Fact]
    public void RollBack_AfterAnotherReplicaDied_RemovesTheDeadReplicaAsARepair()
    {
        var cluster = CreateInAddingPhase();
        ExpectRetries(cluster, 1, 2, 4, 8, 16, 32);
        ExpectActionAfter(cluster, 64 * TimeoutMs, MoveAction.RollBack);
        cluster.MarkDown(3);

        ExpectActionAfter(cluster, 0, MoveAction.RemoveInstead);

        cluster.Shard(1).Move.Should().BeEquivalentTo(new { Kind = MoveKind.Repair, SourceId = 3UL, IsRollBack = false });
    }

    [Fact]
    public void RemovingPhase_IsNeverRolledBackAndItsTimeoutDoublesAtMostSixTimes()
    {
        var cluster = CreateInRemovingPhase();

        ExpectRetries(cluster, 1, 2, 4, 8, 16, 32, 64, 64, 64);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
        cluster.Shard(1).Replicas.Should().Equal(2, 3, 4);
    }

    [Fact]
    public void Removal_AfterAnotherReplicaDied_RemovesTheDeadReplicaInstead()
    {
        var cluster = CreateInRemovalDuePhase();
        cluster.MarkDown(3);

        ExpectActionAfter(cluster, 0, MoveAction.RemoveInstead);
        foreach (var id in new ulong[] { 1, 4, 2 })
        {
            SendHeartbeat(cluster, id, epoch: 2, index: 10);
        }

        cluster.Shard(1).Replicas.Should().Equal([1, 2, 4], "the live source replica is still needed");
        cluster.Shard(1).Move.Should().BeEquivalentTo(new { Kind = MoveKind.Repair, Phase = MovePhase.Removing, SourceId = 3UL });
    }

    [Fact]
    public void SurplusReplicaRemoval_AfterTheReplicationFactorIsRaisedAgain_IsAbandoned()
    {
        var cluster = TestCluster.WithWorkers(5, new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = 5 });
        cluster.CreateCollection("docs");
        SendHeartbeatFromEachReplica();
        cluster.Apply(new SetCollectionPlacement("docs", 3, CollectionPlacement.Default, Forced: false));
        cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current))).Should().Be(CommandOutcome.Accepted(1));
        cluster.Shard(1).Move!.Kind.Should().Be(MoveKind.Trim);
        cluster.Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: false));
        SendHeartbeatFromEachReplica();

        ExpectActionAfter(cluster, 0, MoveAction.GiveUp);

        cluster.Shard(1).Move.Should().BeNull();
        cluster.Shard(1).Replicas.Should().HaveCount(5);

        void SendHeartbeatFromEachReplica()
        {
            foreach (var id in cluster.Shard(1).Replicas)
            {
                SendHeartbeat(cluster, id, epoch: 1);
            }
        }
    }

    private static void ExpectRetries(TestCluster cluster, params int[] timeoutMultipliers)
    {
        foreach (var multiplier in timeoutMultipliers)
        {
            ExpectActionAfter(cluster, multiplier * TimeoutMs, MoveAction.Retry);
        }
    }

    private static void ExpectActionAfter(TestCluster cluster, long waitMs, MoveAction action)
    {
        var startUnixMs = cluster.UnixMs;
        if (waitMs > 0)
        {
            MoveTimeouts.FindShardsToReview(cluster.Current, startUnixMs + waitMs - 1).Should().BeEmpty();
        }

        cluster.UnixMs = startUnixMs + waitMs;
        MoveTimeouts.Evaluate(cluster.Current, cluster.Shard(1), cluster.UnixMs).Action.Should().Be(action);
        cluster.Apply(new ReviewMoves(MoveTimeouts.FindShardsToReview(cluster.Current, cluster.UnixMs))).IsAccepted.Should().BeTrue();
    }
}
