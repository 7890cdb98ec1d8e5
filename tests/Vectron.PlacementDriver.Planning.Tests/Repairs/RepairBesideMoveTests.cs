using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Repairs;

/// <summary>Damage that is found beside a move neither spreads, nor leaves the two waiting for each other.</summary>
public sealed class RepairBesideMoveTests
{
    private const ulong SpareId = 4;

    private readonly RepairScenario scenario = new(spareCount: 1);

    private Shard Shard => scenario.Shard;

    [Theory]
    [InlineData(MovePhase.Starting)]
    [InlineData(MovePhase.CatchingUp)]
    [InlineData(MovePhase.RemovalDue)]
    public void MarkOnAnotherCopy_RollsTheMoveBack_AndTheSameSpareTakesTheRepair(MovePhase phase)
    {
        MoveUntil(phase);

        scenario.Mark(scenario.Other);
        scenario.Run();

        scenario.ShouldBeWhole();
        Shard.Replicas.Should().Contain([scenario.Follower, SpareId]).And.NotContain(scenario.Other);
    }

    [Fact]
    public void SpareThatDiesAfterItHasCaughtUp_LeavesTheGroup()
    {
        scenario.Mark(scenario.Follower);
        scenario.RunUntil(MovePhase.RemovalDue);

        scenario.Workers.DeadWorkers.Add(SpareId);
        scenario.Run();

        Shard.Replicas.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void Cancel_BesideAMark_DoesWhatItSays()
    {
        scenario.Mark(scenario.Follower);
        scenario.Workers.RunUntil(() => Shard.Move?.Phase == MovePhase.RemovalDue);
        scenario.Cluster.Apply(new ConfirmCopies(scenario.Follower, scenario.State.Revision, [new(1, Shard.Epoch)]));
        scenario.Cluster.Apply(new MarkCopies(scenario.Other, [1]));

        scenario.Cluster.Apply(new CancelMove(1)).Message.Should().BeEmpty();

        RollBackOutlook.Describe(scenario.State, 1, SpareId).Should().Be("Its new copy will be deleted");
        scenario.Workers.RunFor(120_000);
        Shard.Hosts.Should().NotContain(SpareId);
    }

    [Fact]
    public void TargetWithAnotherCount_IsRolledBack_AndGetsACooldown()
    {
        MoveUntil(MovePhase.RemovalDue);

        scenario.Outvote(SpareId);
        scenario.ShouldKeep(scenario.Follower);

        scenario.ShouldBeWhole();
        Shard.CountDifference.Should().BeNull();
        scenario.Cluster.Apply(new MoveReplica(1, scenario.Follower, SpareId)).IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void ProvenTarget_ThatIsThenDisputed_OutlastsItsRollBack()
    {
        MoveUntil(MovePhase.RemovalDue);

        scenario.Dispute(SpareId);

        scenario.ShouldKeep(SpareId);
        Shard.Replicas.Should().Contain(scenario.Follower);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void LeaderWithAnotherCount_KeepsEveryLiveReplica(int trustsReplicas)
    {
        scenario.Set("trust_replicas", trustsReplicas);
        MoveUntil(MovePhase.CatchingUp);

        scenario.Outvote(Shard.LeaderId);
        scenario.ShouldKeep(scenario.Follower);

        Shard.Replicas.Should().BeEquivalentTo([1, 2, 3]);
        scenario.Cluster.Apply(new DrainWorker(scenario.Other)).Message.ToString()
            .Should().Contain("would send its own damaged copy");
    }

    [Fact]
    public void LeaderWithAnotherCount_StillReplacesADeadReplica_ButProvesNothing()
    {
        scenario.Outvote(Shard.LeaderId);

        scenario.Workers.DeadWorkers.Add(scenario.Follower);
        scenario.Run();

        Shard.Replicas.Should().Contain(SpareId).And.NotContain(scenario.Follower);
        scenario.State.GetReplica(Shard, SpareId).IsCredible.Should().BeFalse();
    }

    [Fact]
    public void Balancing_LeavesARepairedShardOffItsDamagedWorker_ForADay()
    {
        scenario.Mark(scenario.Follower);
        scenario.Run();

        MayMoveBackAfter(0).Should().BeFalse();
        MayMoveBackAfter(RepairConsent.RelapseMs).Should().BeTrue();

        bool MayMoveBackAfter(long ms)
        {
            var state = scenario.State with { ClockUnixMs = scenario.State.ClockUnixMs + ms };
            return new MovePlanning(state, enforcesMoveLimits: true)
                .MayBalance(Shard, SpareId, state.Workers[scenario.Follower]);
        }
    }

    private void MoveUntil(MovePhase phase)
    {
        scenario.Cluster.Apply(new MoveReplica(1, scenario.Follower, SpareId)).Message.Should().BeEmpty();
        scenario.RunUntil(phase);
    }
}
