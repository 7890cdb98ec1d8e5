using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Tests.Health;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Copies;

public sealed class MarkCopiesTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Mark_RemovesTheCopyFromTheRouteUnlessAllCopiesAreMarked(bool trusted)
    {
        var oneShard = new OneShard(trusted);

        oneShard.Mark(2);
        oneShard.Targets.Should().Equal(1, 3);
        oneShard.State.FindingOf("copies-marked")!.Problem.Should().Be("a scrub found that shard 1 lacks vectors on worker 2");

        oneShard.Mark(1, 3);
        oneShard.Targets.Should().Equal(1, 2, 3);
        oneShard.State.FindingOf("copies-marked")!.Problem.Should().EndWith("shard 1 has no complete replica, so gateways use all replicas");
    }

    [Fact]
    public void Mark_SurvivesRestartsAndEqualVectorCounts()
    {
        var oneShard = new OneShard(fullSnapshots: true);
        oneShard.Mark(3);

        oneShard.Cluster.Register(3, "", WorkerCapability.FullSnapshots);
        oneShard.Cluster.UnixMs += 10_000;
        foreach (var id in OneMove.Members)
        {
            oneShard.Cluster.Do(OneMove.Report(id, epoch: 1, index: 150, leader: 2) with { ShardLoads = [new ShardLoad(1, 140, 0)] });
        }

        oneShard.Targets.Should().Equal(1, 2);
    }

    [Fact]
    public void Mark_SkipsShardsThatAreNotHeldOrAlreadyMarked()
    {
        var oneShard = new OneShard();

        oneShard.Cluster.Do(new MarkCopies(3, [1, 1, 77], ["a", "b", "c"])).Should().Be(CommandOutcome.Accepted(1));
        oneShard.Cluster.Do(new MarkCopies(3, [1])).Should().Be(CommandOutcome.Accepted(0));
        oneShard.Cluster.Do(new MarkCopies(4, [1])).Should().Be(CommandOutcome.Accepted(0));
        oneShard.Cluster.Do(new MarkCopies(9, [1])).Reason.Should().Be(RejectionReason.NotFound);
        oneShard.Cluster.Do(new MarkCopies(3, [])).Reason.Should().Be(RejectionReason.InvalidArgument);
        oneShard.Cluster.Do(new MarkCopies(3, [1], [])).Reason.Should().Be(RejectionReason.InvalidArgument);

        oneShard.Shard.MarkedCopies!.Value.Should().Equal(3UL);
        oneShard.Shard.MissingVectors!.Value.Should().Equal(new MissingVector(3, "a"));
    }

    [Fact]
    public void Mark_NeverMakesAnIrreplaceableReplicaReplaceable()
    {
        var allowedCount = 0;
        foreach (var (trusted, fullSnapshots, missed, down) in
            from trusted in (bool[])[false, true]
            from fullSnapshots in (bool[])[false, true]
            from missed in (bool[])[false, true]
            from down in (ulong[])[0, 1, 2, 3]
            select (trusted, fullSnapshots, missed, down))
        {
            var oneShard = new OneShard(trusted, fullSnapshots);
            if (missed)
            {
                oneShard.LetWorker3MissWrites();
            }

            if (down != 0)
            {
                oneShard.Cluster.MarkDown(down);
            }

            foreach (var marks in (ulong[][])[[1], [2], [3], [1, 2], [1, 3], [2, 3], [1, 2, 3]])
            {
                var marked = oneShard.Shard with { MarkedCopies = [.. marks] };
                foreach (var (kind, source) in from kind in Enum.GetValues<MoveKind>() from source in OneMove.Members select (kind, source))
                {
                    if (CopyRule.MayReplace(oneShard.State, marked, kind, source, target: null))
                    {
                        allowedCount++;
                        CopyRule.MayReplace(oneShard.State, oneShard.Shard, kind, source, target: null).Should().BeTrue();
                        marks.Should().Contain(source, "the other replicas hold the vectors that a marked replica lacks").And.HaveCountLessThan(3, "if all copies are marked, each copy may hold vectors that the others lack");
                    }
                }
            }
        }

        allowedCount.Should().BePositive();
    }

    [Fact]
    public void Drain_UnmarkedReplicaWhileAnotherIsMarked_IsRefusedEvenIfReplicasAreTrusted()
    {
        var oneShard = new OneShard(trusted: true);
        oneShard.Mark(3);

        oneShard.Cluster.Do(new DrainWorker(1)).Message.ToString().Should().Contain("worker 3 is missing vectors from shard 1").And.EndWith("worker confirm 3");
    }

    [Fact]
    public void Repair_OfALostDisk_ProceedsDespiteMarks()
    {
        var oneShard = new OneShard();
        oneShard.Mark(3);

        oneShard.Cluster.Do(new DeclareDiskLost(1));

        MovePlanner.Plan(oneShard.State).Should().ContainSingle().Which.SourceId.Should().Be(1);
    }

    [Fact]
    public void Mark_WhileARemovalIsDue_KeepsTheUnmarkedSource()
    {
        var cluster = OneMove.RemovalDue();
        cluster.Do(new MarkCopies(4, [1]));

        OneMove.Beat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3, 4);
        MoveProgress.WaitsFor(cluster.Current, cluster.Shard(1)).Should().Contain("worker 4 is missing vectors");
    }

    [Fact]
    public void Mark_OfARemovedReplica_IsCleared()
    {
        var cluster = OneMove.RemovalDue();
        cluster.Do(new MarkCopies(1, [1]));

        OneMove.Beat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Replicas.Should().Equal(2, 3, 4);
        cluster.Shard(1).MarkedCopies.Should().BeNull();
    }

    [Fact]
    public void MarkedLeader_IsNotCopiedBySearchOnlyWorkersOrNewReplicas()
    {
        var oneShard = new OneShard(fullSnapshots: true);
        oneShard.AddSearchOnly();
        var before = oneShard.Cluster.Worker(6).AssignmentsRevision;

        oneShard.Mark(2);

        oneShard.Cluster.List(6)[0].GetProperty("shard_info").GetProperty("leader_id").GetUInt64().Should().Be(1);
        oneShard.Cluster.Worker(6).AssignmentsRevision.Should().BeGreaterThan(before);
        CopyRule.NewReplicaMayBeEmpty(oneShard.State, oneShard.Shard).Should().BeTrue();
    }
}
