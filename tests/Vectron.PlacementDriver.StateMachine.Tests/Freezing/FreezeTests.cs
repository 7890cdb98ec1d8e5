using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Freezing;

/// <summary>
/// The cluster freezes when its state is older than what the workers know, so that the stale state cannot make workers
/// delete data. Most tests run at the first feature level, so they expect the first release's wording of the messages.
/// Comments explain the messages that are hard to read.
/// </summary>
public sealed class FreezeTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard(featureLevel: FeatureLevels.First);

    public static TheoryData<string, RecordHeartbeat> HeartbeatsWithNewerState => new()
    {
        { "worker 4", TestCluster.Heartbeat(4) },
        { "shard 2", TestCluster.Heartbeat(1) with { RunningShards = [1, 2] } },
        { "shard 7", TestCluster.Heartbeat(1) with { Leaders = [new ShardLeaderReport(7, 1)] } },
        { "shard 8", TestCluster.Heartbeat(1) with { Progress = [new ShardProgressReport(8, 1, 1)] } },
        { "shard 9", TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(9, 1, [1])] } },
        { "worker 5", TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 1, [1, 2, 5])] } },
        { "shard epoch 2", TestCluster.Heartbeat(1) with { Progress = [new ShardProgressReport(1, 1, 2)] } },
    };

    // Implausibly large ids and epochs count as errors, not as evidence of a newer state. The leader id that a replica
    // reports does not count as evidence either.
    public static TheoryData<RecordHeartbeat> HeartbeatsWithoutNewerState =>
    [
        TestCluster.Heartbeat(3),
        TestCluster.Heartbeat(ulong.MaxValue),
        TestCluster.Heartbeat(uint.MaxValue),
        TestCluster.Heartbeat(1) with { RunningShards = [1, uint.MaxValue] },
        TestCluster.Heartbeat(1) with { RunningShards = [1, ulong.MaxValue] },
        TestCluster.Heartbeat(1) with { Leaders = [new ShardLeaderReport(1, 1_000_000)] },
        TestCluster.Heartbeat(1) with { Progress = [new ShardProgressReport(1, ulong.MaxValue, 1), new ShardProgressReport(1, 0, ulong.MaxValue)] },
        TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 1, [1, 2])] },
    ];

    [Theory]
    [MemberData(nameof(HeartbeatsWithNewerState))]
    public void Heartbeat_ThatRevealsANewerState_FreezesTheCluster(string evidenceText, RecordHeartbeat heartbeat)
    {
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.Apply(heartbeat);

        cluster.Current.Freeze!.Reason.Should().Be(
            $"a heartbeat of worker {heartbeat.WorkerId} shows {evidenceText}, which is unknown here: "
            + "the workers belong to a state that these nodes lack");
        cluster.GetAssignmentsJson(1).Should().Be("[]");
        cluster.GetAssignmentsJson(3).Should().Be("[]");
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 1);
        cluster.Current.History.Entries.Last().Text.Should().StartWith("the cluster is frozen");
    }

    [Theory]
    [InlineData(int.MaxValue, 1)]
    [InlineData(1, int.MaxValue)]
    public void Heartbeat_WithTheHighestPlausibleIds_StillAllowsLeavingTheFreeze(ulong worker, ulong shard)
    {
        cluster.Apply(TestCluster.Heartbeat(worker) with { RunningShards = [shard] });
        cluster.Current.Freeze.Should().NotBeNull();

        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze.Should().BeNull();
    }

    [Theory]
    [MemberData(nameof(HeartbeatsWithoutNewerState))]
    public void Heartbeat_ThatRevealsNothingNewer_DoesNotFreeze(RecordHeartbeat heartbeat)
    {
        cluster.Apply(heartbeat);

        cluster.Current.Freeze.Should().BeNull();
    }

    [Fact]
    public void CommandsThatNeedAnUpToDateState_WhileFrozen_AreRefused()
    {
        cluster.Apply(new DeclareRestore("night backup"));
        cluster.Register(9);

        var commands = new Command[]
        {
            TestCluster.Registration(9),
            new CreateCollection("new", 4, Distance.Cosine),
            new DeleteCollection("docs"),
            new RemoveWorker(1),
            new DeclareDiskLost(1),
            new StartMoves([new MoveStart(1, MoveKind.Rebalance, 1, 2, 1, CodedMessage.FromText("why"))]),
            new ReviewMoves([1]),
        };

        foreach (var command in commands)
        {
            var outcome = cluster.Apply(command);
            outcome.Reason.Should().Be(RejectionReason.FailedPrecondition, "{0} is not allowed during a freeze", command);
            outcome.Message.Should().EndWith("while the cluster is frozen: it was restored from a backup: night backup");
        }

        cluster.Current.MaySchedule(SchedulingKind.Repair).Should().BeFalse();
        cluster.Register(2).Id.Should().Be(2, "a known worker may register again");
        cluster.SendHeartbeat(2, (1, 2)).IsAccepted.Should().BeTrue();
        cluster.Worker(2).IsServing.Should().BeTrue();
    }

    [Fact]
    public void LeaveFreeze_AfterEvidenceOfANewerState_RaisesCountersAboveAllReportedValues()
    {
        cluster.Apply(TestCluster.Heartbeat(40));
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [50], Progress = [new ShardProgressReport(1, 1, 60)] });
        cluster.Apply(TestCluster.Heartbeat(20));
        var epoch = cluster.Current.AssignmentsEpoch;

        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze.Should().BeNull();
        cluster.Current.NextWorkerId.Should().BeGreaterThan(40);
        cluster.Current.NextShardId.Should().BeGreaterThan(50);
        cluster.Shard(1).Epoch.Should().BeGreaterThan(60);
        cluster.Current.AssignmentsEpoch.Should().BeGreaterThan(epoch + 1_000_000);
        cluster.GetAssignments(2)[0].GetProperty("shard_info").GetProperty("epoch").GetUInt64().Should().Be(cluster.Shard(1).Epoch);
        cluster.Register(9).Id.Should().BeGreaterThan(40);
    }

    [Fact]
    public void LeaveFreeze_WhenReportedMembersDifferFromTheState_AdoptsTheReportedMembers()
    {
        cluster.ReportLeaders();
        cluster.Register(4);
        cluster.Apply(new DeclareRestore(""));

        // The message means: the leader of shard 1 has not reported the shard's members since the freeze began.
        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().StartWith(
            "leaders of 1 shards have not said since the freeze who their members are, first that of shard 1, which was on workers ");
        cluster.Apply(TestCluster.Heartbeat(2) with { Memberships = [new ShardMembershipReport(1, ulong.MaxValue, [1, 2, 3])] });
        cluster.Apply(TestCluster.Heartbeat(4) with { Memberships = [new ShardMembershipReport(1, 9, [1, 4, 2])] });
        cluster.Apply(TestCluster.Heartbeat(3) with { Memberships = [new ShardMembershipReport(1, 8, [1, 2, 3])] });
        cluster.Apply(TestCluster.Heartbeat(3) with { Memberships = [new ShardMembershipReport(1, 10, [1, 2, 4])] });

        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty("a report is ignored if it is outdated or implausible, or if its sender is not among the members that it lists");

        var shard = cluster.Shard(1);
        shard.Replicas.Should().BeEquivalentTo(new ulong[] { 1, 2, 4 });
        shard.FormerHosts.Select(host => (host.WorkerId, host.RaftAddress)).Should().Equal((3UL, "worker-3:9191"));
        shard.LeaderId.Should().Be(4);
        shard.Reported.Should().BeNull();
        cluster.Worker(4).Shards.Should().Equal(1UL);
        cluster.Worker(3).Shards.Should().BeEmpty();
        cluster.GetAssignments(4)[0].GetProperty("initial_members").EnumerateObject().Select(member => member.Name).Should().Equal("1", "2", "4");
        cluster.Current.History.Entries.Should().Contain(entry => entry.Text.ToString().StartsWith("shard 1 is on workers "));
    }

    [Fact]
    public void LeaveFreeze_WithAnUnfinishedMove_ContinuesTheMove()
    {
        var movingCluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 1 });
        movingCluster.CreateCollection("docs");
        movingCluster.ReportLeaders();
        var shard = movingCluster.Shard(1);
        var nonMemberId = new ulong[] { 1, 2, 3, 4 }.Single(id => !shard.Replicas.Contains(id));
        movingCluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, shard.Replicas[1], nonMemberId, shard.Epoch, CodedMessage.FromText("why"))])).Id.Should().Be(1);
        movingCluster.Apply(TestCluster.Heartbeat(nonMemberId) with { RunningShards = [1] });
        movingCluster.ReportLeaders();
        movingCluster.ReportLeaders();
        movingCluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        movingCluster.Apply(new DeclareRestore(""));
        movingCluster.Apply(TestCluster.Heartbeat(shard.Replicas[0]) with { Memberships = [new ShardMembershipReport(1, 9, shard.Replicas)] });

        movingCluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();

        movingCluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        movingCluster.Shard(1).Replicas.Should().Contain(nonMemberId);
    }

    [Fact]
    public void LeaveFreeze_WorkersRunUnknownShards_IsRefusedUnlessForced()
    {
        cluster.ReportLeaders();
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1, 17] });
        cluster.Apply(TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 1, [1, 2, 3])], RunningShards = [1, 17] });

        // The message means: workers run shards that the driver does not know, and the highest such id is 17. Ending
        // the freeze would make the workers delete those shards.
        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().StartWith(
            "workers run shards that this state never had, up to shard 17: they would delete them. Wait for them");
        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();

        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1, 17] });
        cluster.Worker(1).StrangeShardId.Should().Be(0, "the operator discarded shard 17 by forcing the freeze to end");
    }

    [Fact]
    public void LeaveFreeze_WorkerLaterReportsAnUnknownShard_WithholdsOnlyThatWorkersAssignments()
    {
        cluster.ReportLeaders();
        cluster.Apply(new DeclareRestore(""));
        cluster.Apply(TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 1, [1, 2, 3])] });
        cluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();

        cluster.Apply(TestCluster.Heartbeat(3) with { RunningShards = [1, 17] });

        cluster.Current.Freeze.Should().BeNull();
        cluster.Worker(3).StrangeShardId.Should().Be(17);
        cluster.GetAssignmentsJson(3).Should().Be("[]");
        cluster.GetAssignmentsJson(2).Should().NotBe("[]");
        cluster.Apply(new DeclareRestore(""));
        cluster.Apply(TestCluster.Heartbeat(3) with { RunningShards = [1, 17] });
        cluster.Current.Freeze!.SeenShardId.Should().Be(17, "shard 17 prevents the new freeze from ending");
    }

    [Fact]
    public void LeaveFreeze_ReportedMembersCannotBeAdopted_IsRefusedUnlessForced()
    {
        cluster.ReportLeaders();
        cluster.Apply(new DeclareRestore(""));
        cluster.Apply(TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 9, [1, 2, 9])] });

        var outcome = cluster.Apply(new LeaveFreeze(Force: false));

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);

        // The message means: the leader of shard 1 reports workers 1, 2 and 9 as members. The driver cannot adopt these
        // members, because it does not know worker 9.
        outcome.Message.Should().StartWith(
            "leaders of 1 shards report members that this state cannot take over, first that of shard 1: 1, 2, 9, of which worker 9 is not known here");
        cluster.Apply(TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 9, [1])] });

        // The message means: the leader reports worker 1 as the only member, but the driver knows of three replicas.
        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().Contain("shard 1: only 1, where this state has ");
        cluster.Apply(TestCluster.Heartbeat(1) with { Memberships = [new ShardMembershipReport(1, 9, [1, 2, 9])] });
        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
        cluster.Shard(1).Replicas.Should().BeEquivalentTo(new ulong[] { 1, 2 }, "the driver adopts only those reported members that it knows");
    }

    [Fact]
    public void LeaveFreeze_WhenNotFrozen_IsRefused() =>
        cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().Be("the cluster is not frozen");

    [Fact]
    public void DeclareRestore_FreezesTheClusterAndChangesEveryAssignmentList()
    {
        cluster.Apply(new DeclareRestore("tape 7"));

        var restored = cluster.Current;
        restored.Freeze!.Reason.Should().Be("it was restored from a backup: tape 7");
        restored.Workers.Values.Should().OnlyContain(worker => worker.AssignmentsRevision == restored.Revision);
    }

    [Fact]
    public void RunningMove_WhileFrozen_DoesNotAdvance()
    {
        var movingCluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 1 });
        movingCluster.CreateCollection("docs");
        var replicas = movingCluster.Shard(1).Replicas;
        movingCluster.ReportLeaders();
        var nonMemberId = new ulong[] { 1, 2, 3, 4 }.Single(id => !replicas.Contains(id));
        movingCluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, replicas[1], nonMemberId, 1, CodedMessage.FromText("why"))])).Id.Should().Be(1);
        movingCluster.Apply(new DeclareRestore(""));
        var before = movingCluster.Shard(1);

        for (var round = 0; round < 20; round++)
        {
            movingCluster.UnixMs += 5_000;
            foreach (var id in replicas.Add(nonMemberId))
            {
                movingCluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [1], Leaders = [new ShardLeaderReport(1, replicas[0])] });
            }
        }

        movingCluster.Shard(1).Should().BeEquivalentTo(before);
    }
}
