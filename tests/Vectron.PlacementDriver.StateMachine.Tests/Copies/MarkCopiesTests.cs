using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Tests marked copies. A shard's copy is marked when a scrub finds that it lacks vectors.</summary>
public sealed class MarkCopiesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Mark_RemovesTheCopyFromTheRouteUnlessAllCopiesAreMarked(bool trustsReplicas)
    {
        var fixture = new SingleShardFixture(trustsReplicas);

        fixture.MarkIncomplete(2);
        fixture.RouteTargets.Should().Equal(1, 3);
        fixture.State.GetFinding("copies-marked")!.Problem.Should()
            .Be("a scrub found that shard 1 lacks vectors on worker 2, in collection 'docs'");

        fixture.MarkIncomplete(1, 3);
        fixture.RouteTargets.Should().Equal(1, 2, 3);
        fixture.State.GetFinding("copies-marked")!.Problem.Should()
            .EndWith("shard 1 has no complete replica, so gateways use incomplete ones");
    }

    [Fact]
    public void Mark_AfterARestartWithMatchingVectorCounts_IsNotCleared()
    {
        var fixture = new SingleShardFixture(hasFullSnapshots: true);
        fixture.MarkIncomplete(3);

        fixture.Cluster.Register(3, "", WorkerCapability.FullSnapshots);
        fixture.Cluster.UnixMs += 10_000;
        foreach (var id in MoveScenario.InitialMembers)
        {
            fixture.Cluster.Apply(MoveScenario.CreateHeartbeat(id, epoch: 1, index: 150, leader: 2) with { ShardLoads = [new ShardLoad(1, 140, 0)] });
        }

        fixture.RouteTargets.Should().Equal(1, 2);
    }

    [Fact]
    public void CanStop_TheWorkerWithTheLastCompleteCopy_SaysNoAndAdvisesNoDrain()
    {
        var fixture = new SingleShardFixture();
        fixture.MarkIncomplete(2, 3);

        var forecast = StopForecaster.Forecast(fixture.State, [1]);

        (forecast.CanStop, forecast.ShardsLosingQuorum.Length).Should().Be((false, 0));
        forecast.Sentences.Should().ContainMatch("*no complete copy left*").And.NotContainMatch("*drain*");
        StopForecaster.Forecast(fixture.State, [2]).CanStop.Should().BeTrue();
    }

    [Fact]
    public void Mark_SkipsCopiesThatAreAlreadyMarkedOrDoNotExist()
    {
        var fixture = new SingleShardFixture();

        fixture.Cluster.Apply(new MarkCopies(3, [1, 1, 77], ["a", "b", "c"])).Should().Be(CommandOutcome.Accepted(1));
        fixture.Cluster.Apply(new MarkCopies(3, [1])).Should().Be(CommandOutcome.Accepted(0));
        fixture.Cluster.Apply(new MarkCopies(4, [1])).Should().Be(CommandOutcome.Accepted(0));
        fixture.Cluster.Apply(new MarkCopies(9, [1])).Reason.Should().Be(RejectionReason.NotFound);
        fixture.Cluster.Apply(new MarkCopies(3, [])).Reason.Should().Be(RejectionReason.InvalidArgument);
        fixture.Cluster.Apply(new MarkCopies(3, [1], [])).Reason.Should().Be(RejectionReason.InvalidArgument);

        fixture.Shard.GetMarkedWorkerIds().Should().Equal(3UL);
        fixture.Shard.MissingVectors!.Value.Should().Equal(new MissingVector(3, "a"));
    }

    [Fact]
    public void Mark_NeverLoosensTheRulesForReplacingAReplica()
    {
        var allowedCount = 0;
        foreach (var (trustsReplicas, fullSnapshots, hasMissedWrites, downWorkerId) in
            from trustsReplicas in (bool[])[false, true]
            from fullSnapshots in (bool[])[false, true]
            from hasMissedWrites in (bool[])[false, true]
            from downWorkerId in (ulong[])[0, 1, 2, 3]
            select (trustsReplicas, fullSnapshots, hasMissedWrites, downWorkerId))
        {
            var fixture = new SingleShardFixture(trustsReplicas, fullSnapshots);
            if (hasMissedWrites)
            {
                fixture.LetWorker3MissWrites();
            }

            if (downWorkerId != 0)
            {
                fixture.Cluster.MarkDown(downWorkerId);
            }

            foreach (var markedWorkerIds in (ulong[][])[[1], [2], [3], [1, 2], [1, 3], [2, 3], [1, 2, 3]])
            {
                var markedShard = fixture.Shard with
                {
                    CopyRecords = [.. markedWorkerIds.Select(id => new CopyRecord(id, CopyReason.Lacking, 0)).UnionBy(fixture.Shard.CopyRecords ?? [], record => record.WorkerId)],
                };
                foreach (var (kind, source) in from kind in Enum.GetValues<MoveKind>() from source in MoveScenario.InitialMembers select (kind, source))
                {
                    if (fixture.State.CopyRules.MayReplace(fixture.State, markedShard, kind, source, target: null))
                    {
                        allowedCount++;
                        fixture.State.CopyRules.MayReplace(fixture.State, fixture.Shard, kind, source, target: null)
                            .Should().BeTrue();
                        markedWorkerIds.Should().Contain(source, "only a marked replica may be replaced, since the unmarked ones hold the vectors that it lacks").And.HaveCountLessThan(3, "if all three copies are marked, all must stay, since each may hold vectors that the others lack");
                    }
                }
            }
        }

        allowedCount.Should().BePositive();
    }

    [Fact]
    public void Drain_UnmarkedReplicaWhileAnotherIsMarked_IsRefusedEvenIfReplicasAreTrusted()
    {
        var fixture = new SingleShardFixture(trustsReplicas: true);
        fixture.MarkIncomplete(3);

        fixture.Cluster.Apply(new DrainWorker(1)).Message.ToString().Should()
            .ContainAll("worker 3 is missing vectors from shard 1", "'vectron-pd doctor'");
    }

    [Fact]
    public void Repair_OfALostDisk_ProceedsDespiteMarks()
    {
        var fixture = new SingleShardFixture();
        fixture.MarkIncomplete(3);

        fixture.Cluster.Apply(new DeclareDiskLost(1) { Force = true });

        MovePlanner.Plan(fixture.State).Should().ContainSingle().Which.SourceId.Should().Be(1);
    }

    [Fact]
    public void Mark_OnTheTargetOfAMove_PreventsRemovalOfTheSourceReplica()
    {
        var cluster = MoveScenario.CreateInRemovalDuePhase();
        cluster.Apply(new MarkCopies(4, [1]));

        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3, 4);
        MoveProgress.DescribeWait(cluster.Current, cluster.Shard(1)).Should().Contain("on worker 4 differs");
    }

    [Fact]
    public void Mark_OfARemovedReplica_IsCleared()
    {
        var cluster = MoveScenario.CreateInRemovalDuePhase();
        cluster.Apply(new MarkCopies(1, [1]));

        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Replicas.Should().Equal(2, 3, 4);
        cluster.Shard(1).MarkedCopies.Should().BeNull();
    }

    [Fact]
    public void MarkedLeader_IsNotTrustedAsADataSourceForSearchOnlyWorkersOrNewReplicas()
    {
        var fixture = new SingleShardFixture(hasFullSnapshots: true);
        fixture.AddSearchOnlyWorker();
        var revisionBefore = fixture.Cluster.Worker(6).AssignmentsRevision;

        fixture.MarkIncomplete(2);

        fixture.Cluster.GetAssignments(6)[0].GetProperty("shard_info").GetProperty("leader_id").GetUInt64().Should().Be(1);
        fixture.Cluster.Worker(6).AssignmentsRevision.Should().BeGreaterThan(revisionBefore);
        fixture.State.CopyRules.NewReplicaMayBeEmpty(fixture.State, fixture.Shard).Should().BeTrue();
    }
}
