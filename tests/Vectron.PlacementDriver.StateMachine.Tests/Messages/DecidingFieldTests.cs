using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Messages;

/// <summary>
/// From feature level 13 on, decisions need neither messages nor the history. Each test begins at a level, raises it to
/// 13, and erases the texts before the decision.
/// </summary>
public sealed class DecidingFieldTests
{
    private const int AtLevel13 = Level13.DecidingFields;

    public static TheoryData<int> Levels => [AtLevel13 - 1, AtLevel13];

    [Theory]
    [MemberData(nameof(Levels))]
    public void MoveOfADrain_IsObsoleteOnceTheDrainEnds(int level)
    {
        var fixture = new SingleShardFixture(trustsReplicas: true, featureLevel: level);
        fixture.Cluster.Apply(new DrainWorker(1)).Message.Should().BeEmpty();
        fixture.Cluster.Apply(new StartMoves(MovePlanner.Plan(fixture.State))).Id.Should().Be(1);

        RaiseAndEraseTexts(fixture.Cluster);
        fixture.Cluster.Apply(new UndrainWorker(1));

        ObsoleteMoves.ExplainWhyObsolete(fixture.State, fixture.Shard)!.Code.Should().Be(MessageCode.DrainEnded);
    }

    [Theory]
    [MemberData(nameof(Levels))]
    public void MoveByHand_StaysOne(int level)
    {
        var fixture = new SingleShardFixture(trustsReplicas: true, featureLevel: level);
        fixture.Cluster.Apply(new MoveReplica(1, 1, 4)).Message.Should().BeEmpty();

        RaiseAndEraseTexts(fixture.Cluster);

        fixture.Shard.Move!.IsByHand(fixture.State).Should().BeTrue();
    }

    [Fact]
    public void Reason_NoLongerMakesAMoveObsolete()
    {
        var cluster = MoveScenario.CreateInStartingPhase();
        var shard = cluster.Shard(1);
        var reason = MessageCode.PlanTarget.With(MessageCode.DeciderDraining.With(1UL));

        ObsoleteMoves.ExplainWhyObsolete(cluster.Current, shard with { Move = shard.Move! with { Reason = reason } })
            .Should().BeNull();
    }

    [Theory]
    [MemberData(nameof(Levels))]
    public void Confirmation_IsOutdatedOnlyByAnEventOfItsWorker(int level)
    {
        var fixture = new SingleShardFixture(featureLevel: level);
        var (ofRestarted, ofOther) = (fixture.CreateConfirmation(3), fixture.CreateConfirmation(1));
        fixture.Cluster.Register(3);
        fixture.ReportAppliedIndex(150, 3);

        RaiseAndEraseTexts(fixture.Cluster);

        fixture.Cluster.Apply(ofRestarted).Message.Should().Contain("worker 3 changed during the scrub");
        fixture.Cluster.Apply(ofOther).Message.Should().BeEmpty();
    }

    [Fact]
    public void Confirmation_FromBeforeTheOldestEntryAtTheRaise_IsOutdated()
    {
        var fixture = new SingleShardFixture(featureLevel: AtLevel13 - 1);
        var confirmation = fixture.CreateConfirmation(3);
        fixture.ReportAppliedIndex(151, 3);
        fixture.Cluster.Machine.Restore(fixture.State with { History = HistoryLedger.Empty });

        RaiseAndEraseTexts(fixture.Cluster);

        fixture.Cluster.Apply(confirmation).IsAccepted.Should().BeFalse();
    }

    [Theory]
    [MemberData(nameof(Levels))]
    public void Confirmation_OutdatesARunningScrub_AndItsRepeatChangesNothing(int level)
    {
        var fixture = new SingleShardFixture(featureLevel: level);
        var scrubRevision = fixture.State.Revision;
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).Message.Should().BeEmpty();

        RaiseAndEraseTexts(fixture.Cluster);
        fixture.Scrub([new(3, CopyVerdict.Lacking, 50)], revision: scrubRevision);
        var revision = fixture.State.Revision;
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).Message.Should().BeEmpty();

        fixture.Reasons.Should().AllBeEquivalentTo(CopyReason.None);
        fixture.State.Revision.Should().Be(revision);
    }

    [Theory]
    [InlineData(AtLevel13 - 1, true)]
    [InlineData(AtLevel13, true)]
    [InlineData(AtLevel13, false)]
    public void SearchOnlyWorker_PassesAScrub_UnlessItHasRestartedSince(int level, bool restarts)
    {
        var fixture = new SingleShardFixture(featureLevel: level);
        fixture.AddSearchOnlyWorker();
        var result = new ScrubResult(fixture.State.Revision, 0, [], []);
        if (restarts)
        {
            fixture.AddSearchOnlyWorker();
        }

        RaiseAndEraseTexts(fixture.Cluster);
        fixture.Cluster.Apply(new RecordScrub([new ScrubbedShard(1, fixture.Shard.Epoch, [6], [], result)]));

        fixture.Cluster.Worker(6).WasScrubbed.Should().Be(restarts ? null : true);
    }

    [Theory]
    [MemberData(nameof(Levels))]
    public void AbandonedRestore_EndsItsOwnFreeze(int level)
    {
        var cluster = RestoreSteps.CreateCluster(level);
        var restoreId = cluster.Apply(new BeginRestore("")).Id;

        RaiseAndEraseTexts(cluster);
        cluster.Apply(new AbandonRestore(restoreId, Parts: 0, ""));

        cluster.Current.Freeze.Should().BeNull();
    }

    [Fact]
    public void Restore_OfAnOlderBackup_FillsTheFields()
    {
        var fixture = new SingleShardFixture(trustsReplicas: true, featureLevel: AtLevel13 - 1);
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).Message.Should().BeEmpty();
        var confirmedRevision = fixture.State.Revision;
        fixture.Cluster.Apply(new MoveReplica(1, 1, 4)).Message.Should().BeEmpty();
        var restored = RestoreSteps.CreateCluster();

        restored.Restore(fixture.State with { Identity = RestoreSteps.NewIdentity }).Message.Should().BeEmpty();

        restored.Shard(1).Move!.Cause.Should().Be(MoveCause.Operator);
        restored.Worker(3).ConfirmedRevision.Should().Be(confirmedRevision);
        restored.Worker(3).EventRevision.Should().Be(confirmedRevision);
    }

    private static void RaiseAndEraseTexts(TestCluster cluster)
    {
        cluster.Apply(new RaiseFeatureLevel(AtLevel13)).Message.Should().BeEmpty();
        foreach (var shard in cluster.Current.Shards.Values.Where(shard => shard.IsMoving))
        {
            cluster.SetShard(shard with { Move = shard.Move! with { Reason = CodedMessage.Empty } });
        }

        var freeze = cluster.Current.Freeze is { } current ? current with { Reason = CodedMessage.Empty } : null;
        cluster.Machine.Restore(cluster.Current with { History = HistoryLedger.Empty, Freeze = freeze });
    }
}
