using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>The only shard is on workers 1 to 3, in three zones. Its replica in zone c moves from 3 to 4.</summary>
public sealed class LearnerTests
{
    private const ulong SourceId = 3;
    private const ulong TargetId = 4;

    private static readonly string[] Capabilities = [.. MoveTestCluster.Rejoin, WorkerCapability.Learner];

    private TestCluster cluster = null!;
    private SimulatedWorkers workers = null!;

    public LearnerTests() => Create();

    public static TheoryData<MovePhase> PhasesOfALearner =>
        [MovePhase.Adding, MovePhase.CatchingUp, MovePhase.RemovalDue];

    private Shard Shard => cluster.Shard(1);

    [Fact]
    public void Target_IsALearnerFromItsFirstList_UntilTheListThatRemovesTheSource()
    {
        MoveUntil(MovePhase.Starting);
        GetListedLearner(TargetId).Should().Be(Shard.GetNodeId(TargetId));
        GetListedLearner(1).Should().BeNull();

        workers.RunUntil(() => Shard.Move!.Phase == MovePhase.RemovalDue);
        Shard.Hosts.Select(GetListedLearner).Should().AllBeEquivalentTo(Shard.GetNodeId(TargetId));
        workers[1].Learners.Should().Equal(TargetId);

        workers.RunUntil(() => Shard.Move!.Phase == MovePhase.Removing);
        Shard.Hosts.Select(GetListedLearner).Should().OnlyContain(id => id == null);
        workers.RunFor(30_000);
        ShouldEndOn(1, 2, TargetId);
    }

    [Theory]
    [InlineData(1, 3, Level13.Learners)]
    [InlineData(4, 3, Level13.Learners)]
    [InlineData(0, 1, Level13.Learners)]
    [InlineData(0, 3, Level13.Learners - 1)]
    public void Target_IsAVoter_WithoutTheCapabilityThreeVotersOrTheLevel(int lackingId, int factor, int level)
    {
        Create(lackingId, factor, level);

        cluster.Apply(new MoveReplica(1, Shard.Replicas[^1], TargetId)).Message.Should().BeEmpty();

        Shard.LearnerId.Should().BeNull();
        GetListedLearner(TargetId).Should().BeNull();
    }

    [Fact]
    public void Explanation_NamesTheLearner()
    {
        MoveUntil(MovePhase.CatchingUp);

        ShardExplainer.Explain(cluster.Current, Shard).Sentences.Should().ContainMatch("Worker 4 (learner, zone c)*");
    }

    [Fact]
    public void Repair_OfADeadReplica_AddsAVoter()
    {
        workers.DeadWorkers.Add(SourceId);

        workers.RunUntil(() => Shard.Move is { Phase: MovePhase.CatchingUp });

        workers[1].Learners.Should().BeEmpty();
    }

    [Theory]
    [MemberData(nameof(PhasesOfALearner))]
    public void LossOfTheZoneOfSourceAndLearner_StopsNothing_AndIsRepaired(MovePhase phase)
    {
        MoveUntil(phase);
        ZoneLoss.Of(cluster.Current).Should().HaveCount(3).And.OnlyContain(loss => loss.StoppedShardCount == 0);
        AddWorker(5, "d", Capabilities);
        cluster.OnApplied = _ =>
        {
            workers[1].HasQuorum(id => !workers.DeadWorkers.Contains(id)).Should().BeTrue();
            ShardTally.Of(cluster.Current, Shard).Health.Should().BeOneOf(ShardHealth.Full, ShardHealth.Reduced);
        };

        workers.DeadWorkers.UnionWith([SourceId, TargetId]);
        workers.RunFor(5 * Fleet.MinuteMs);

        ShouldEndOn(1, 2, 5);
    }

    [Fact]
    public void WithoutLearners_TheZoneOfSourceAndTarget_WouldStopTheShard()
    {
        Create(lackingId: 1);

        MoveUntil(MovePhase.RemovalDue);

        ZoneLoss.Of(cluster.Current).Should().Equal(new("a", 0), new("b", 0), new ZoneLoss("c", 1));
        StopForecaster.Forecast(cluster.Current, [SourceId, TargetId]).ShardsLosingQuorum.Should().Equal(1);
    }

    [Theory]
    [MemberData(nameof(PhasesOfALearner))]
    public void DeathOfTheSource_PromotesOnlyALearnerThatHasCaughtUp(MovePhase phase)
    {
        MoveUntil(phase);
        workers.DeadWorkers.Add(SourceId);

        workers.RunUntil(() => Shard.Move!.Phase == MovePhase.RemovalDue);
        Shard.LearnerId.Should().Be(TargetId);
        workers.RunFor(2 * Fleet.MinuteMs);

        ShouldEndOn(1, 2, TargetId);
    }

    [Fact]
    public void Promotion_Waits_WhileTheLearnersZoneIsInMaintenance()
    {
        MoveUntil(MovePhase.RemovalDue);
        cluster.Apply(new SetWorkerMaintenance(SourceId, cluster.UnixMs + 600_000));
        cluster.Apply(new SetWorkerMaintenance(TargetId, cluster.UnixMs + 600_000));

        workers.RunFor(2 * Fleet.MinuteMs);

        MoveObstacle.Find(cluster.Current, Shard)!.Code.Should().Be(MessageCode.PromotionAwaitsMajority);
    }

    [Theory]
    [MemberData(nameof(PhasesOfALearner))]
    public void CancelledLearner_NeverVotes_AndItsOwnListNamesItToTheEnd(MovePhase phase)
    {
        MoveUntil(phase);
        var nodeId = Shard.GetNodeId(TargetId);
        cluster.OnApplied = _ =>
        {
            workers[1].Members.Except(workers[1].Learners).Should().NotContain(TargetId);
            GetListedLearner(TargetId).Should().Be(Shard.IsHost(TargetId) ? nodeId : null);
        };

        cluster.Apply(new CancelMove(1)).IsAccepted.Should().BeTrue();
        workers.RunFor(2 * Fleet.MinuteMs);

        ShouldEndOn(1, 2, SourceId);
        Shard.StartedAsLearners.Should().BeNull();
    }

    [Fact]
    public void CancelledLearner_WhoseCopyIsNeededAfterAnotherDeath_GetsItsVote()
    {
        MoveUntil(MovePhase.RemovalDue);
        cluster.Apply(new CancelMove(1)).IsAccepted.Should().BeTrue();
        workers.DeadWorkers.Add(2);

        workers.RunFor(10 * Fleet.MinuteMs);

        ShouldEndOn(1, SourceId, TargetId);
    }

    [Fact]
    public void PromotedLearner_IsNamedAgainInItsOwnList_WhileItLeaves()
    {
        MoveUntil(MovePhase.Removing);
        workers.RunUntil(() => Shard.Move is null);
        cluster.Apply(new MoveReplica(1, TargetId, SourceId)).Message.Should().BeEmpty();

        workers.RunUntil(() => Shard.Move!.Phase == MovePhase.Removing);

        GetListedLearner(TargetId).Should().Be(Shard.GetNodeId(TargetId));
        GetListedLearner(SourceId).Should().BeNull();
    }

    [Fact]
    public void Registration_WithoutTheCapability_IsRefusedDuringTheMove_AndThenOnlyForTheFormerLearner()
    {
        MoveUntil(MovePhase.CatchingUp);
        Shard.Hosts.Select(RegisterWithoutCapability)
            .Should().AllBeEquivalentTo(MessageCode.RegistrationWithoutLearner);

        workers.RunUntil(() => Shard.Move is null);

        RegisterWithoutCapability(TargetId).Should().Be(MessageCode.RegistrationWithoutLearner);
        RegisterWithoutCapability(2).Should().BeNull();
    }

    [Theory]
    [InlineData(null, MovePhase.CatchingUp, true)]
    [InlineData(MovePhase.Starting, MovePhase.CatchingUp, true)]
    [InlineData(MovePhase.CatchingUp, MovePhase.RemovalDue, true)]
    [InlineData(MovePhase.CatchingUp, MovePhase.Removing, false)]
    public void Restore_TakesTheRoleThatTheGroupReports(MovePhase? atBackup, MovePhase atRestore, bool isLearner)
    {
        var backup = cluster.Current;
        MoveUntil(atBackup ?? MovePhase.Starting);
        backup = atBackup is null ? backup : cluster.Current;
        workers.RunUntil(() => Shard.Move!.Phase == atRestore);

        Restore(backup);

        Shard.LearnerId.Should().Be(isLearner ? TargetId : null);
        Shard.BeganAsLearner(TargetId).Should().BeTrue();

        // An adopted learner is surplus, and its trim would otherwise wait for a scrub.
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 1)]));
        workers.RunFor(3 * Fleet.MinuteMs);
        Shard.LearnerId.Should().BeNull();
        workers[1].Learners.Should().BeEmpty();
        workers.Violations.Should().BeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LearnerWithoutAMove_GetsItsVote_OnlyIfItIsNeededAndHasCaughtUp(bool isBehind)
    {
        var backup = cluster.Current;
        workers.FallingBehind.UnionWith(isBehind ? [TargetId] : []);
        MoveUntil(MovePhase.CatchingUp);
        Restore(backup);
        cluster.Apply(new PauseScheduling(SchedulingKind.Repair, ""));
        workers.RunFor(30_000);
        Shard.LearnerId.Should().Be(TargetId);

        workers.DeadWorkers.Add(SourceId);
        workers.RunFor(2 * Fleet.MinuteMs);

        Shard.LearnerId.Should().Be(isBehind ? TargetId : null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Learner_ThatFallsBehindAfterItsCatchUp_IsRolledBack_AndBlocksNoRepair(bool losesMember)
    {
        cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 300_000)]));
        MoveUntil(MovePhase.RemovalDue);
        AddWorker(5, "b", Capabilities);
        workers.FallingBehind.Add(TargetId);
        workers.RunUntil(() => cluster.Current.GetReplica(Shard, TargetId).IsBehind);
        workers.DeadWorkers.UnionWith(losesMember ? [2] : []);

        workers.RunFor(15 * Fleet.MinuteMs);

        Shard.Replicas.Should().BeEquivalentTo([1UL, SourceId, losesMember ? 5UL : 2UL]);
    }

    private void Restore(PlacementSnapshot backup)
    {
        cluster.Machine.Restore(backup with { AppliedIndex = cluster.Current.AppliedIndex });
        cluster.Apply(new DeclareRestore(""));
        for (var round = 0; round < 8; round++)
        {
            cluster.UnixMs += 5_000;
            Array.ForEach<ulong>([1, 2, SourceId, TargetId], workers.SendHeartbeat);
        }

        cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();
    }

    private void Create(int lackingId = 0, int factor = 3, int level = FeatureLevels.Newest)
    {
        var settings = MoveTestCluster.Settings with { ShardsPerCollection = 1, ReplicationFactor = factor };
        cluster = TestCluster.WithWorkers(0, settings, level);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        foreach (var (number, zone) in new[] { (1, "a"), (2, "b"), (3, "c") })
        {
            AddWorker(number, zone, number == lackingId ? MoveTestCluster.Rejoin : Capabilities);
        }

        cluster.CreateCollection("docs");
        workers = new SimulatedWorkers(cluster) { Capabilities = Capabilities }.Bootstrap();
        AddWorker(4, "c", lackingId == 4 ? MoveTestCluster.Rejoin : Capabilities);
    }

    private void AddWorker(int number, string zone, string[] capabilities) =>
        cluster.SendHeartbeat(cluster.Register(number, zone, capabilities).Id);

    private void MoveUntil(MovePhase phase)
    {
        cluster.Apply(new MoveReplica(1, SourceId, TargetId)).Message.Should().BeEmpty();
        workers.RunUntil(() => Shard.Move!.Phase == phase);
    }

    private ulong? GetListedLearner(ulong workerId) => new ParsedAssignmentLists()
        .Parse(workerId, cluster.GetAssignmentsJson(workerId)).GetValueOrDefault(1UL)?.Learner;

    private MessageCode? RegisterWithoutCapability(ulong id) =>
        cluster.Register((int)id, cluster.Worker(id).Location.Zone, MoveTestCluster.Rejoin).Message.Code;

    private void ShouldEndOn(params ulong[] workerIds)
    {
        cluster.ShouldBeHealthy(workers);
        Shard.Replicas.Should().BeEquivalentTo(workerIds);
        Shard.LearnerId.Should().BeNull();
        workers[1].Learners.Should().BeEmpty();
    }
}
