using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A move says what it is waiting for.</summary>
public sealed class MoveWaitTests
{
    private static readonly ShardMove Removal = new()
    {
        Kind = MoveKind.Trim,
        Phase = MovePhase.RemovalDue,
        SourceId = 1,
        Reason = CodedMessage.Empty,
        StartedUnixMs = 1,
        PhaseSinceUnixMs = 1,
        DeadlineUnixMs = 2,
    };

    [Fact]
    public void CatchingUp_WithoutAGoal_WaitsForTheStartAndThenForTime()
    {
        var fixture = new SingleShardFixture();
        var stopped = Removal with { Kind = MoveKind.Drain, Phase = MovePhase.CatchingUp, TargetId = 4 };
        var running = stopped.WithEvidence(new ReplicaEvidence(4, 0, 0, RunningSinceUnixMs: 1));

        MoveObstacle.Find(fixture.State, fixture.Shard with { Move = stopped })
            .Should().Be(MessageCode.CatchUpNotRunning.With(4));
        MoveObstacle.Find(fixture.State, fixture.Shard with { Move = running })
            .Should().Be(MessageCode.CatchUpByTime.With(4));
    }

    [Fact]
    public void Removal_OfASourceThatIsStillRouted_WaitsForCachedRoutes()
    {
        var fixture = new SingleShardFixture();

        RouteGrace.FindObstacle(fixture.State, fixture.Shard, Removal)
            .Should().Be(MessageCode.SourceInCachedRoutes.With(1));
    }

    [Fact]
    public void Removal_AtLevel3WithoutFullSnapshots_WaitsForAProof()
    {
        var fixture = new SingleShardFixture(featureLevel: 3);

        fixture.State.CopyRules.FindObstacleToLeaving(fixture.State, fixture.Shard, Removal)
            .Should().Be(MessageCode.CopyUnproven.With(1));
    }

    [Fact]
    public void KeptReplica_CountsAsSurplusOnlyIfItsMoveHasNoTarget()
    {
        var fixture = new SingleShardFixture(hasFullSnapshots: true);
        fixture.Scrub();
        var shard = fixture.Shard with { ReplicationFactor = 1, Move = Removal };

        fixture.State.CopyRules.ExplainWhyKept(fixture.State, shard, 1)
            .Should().Be(MessageCode.TooFewProvenCopies.With(1, 1, 2, 1));
        fixture.State.CopyRules.ExplainWhyKept(fixture.State, shard with { Move = Removal with { TargetId = 3 } }, 1)
            .Should().Be(MessageCode.CopyUnproven.With(1));
    }
}
