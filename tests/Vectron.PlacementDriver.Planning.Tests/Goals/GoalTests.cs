using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Goals;

/// <summary>Workers 1 to 3 hold all eight shards of <c>docs</c>. Balancing is paused.</summary>
public sealed class GoalTests
{
    private static readonly CollectionPlacement OnlyZoneA = new([], ["a"], []);

    private Fleet fleet = CreateFleet(FleetKind.FullSnapshots);
    private GoalStatus last = GoalStatus.Reached;

    private PlacementSnapshot State => fleet.State;

    private Shard First => fleet.Shards.First();

    [Theory]
    [InlineData(FeatureLevels.Newest - 1)]
    [InlineData(FeatureLevels.Newest)]
    public void Drain_IsReached_OnlyOnceTheWorkerHasDroppedItsLastReplica(int level)
    {
        fleet = CreateFleet(FleetKind.FullSnapshots, level).AddWorkers("a");
        Apply(new DrainWorker(1));
        DrainGoal.Check(State, 1).Remaining.Should().Be(8);

        RunUntilReached(() => DrainGoal.Check(State, 1));

        State.Workers[1].Shards.Should().BeEmpty();
    }

    [Fact]
    public void Drain_OutlastsAPause_ButNotAnUndrain()
    {
        StartPausedDrain();
        DrainGoal.Check(State, 1).Verdict.Should().Be(GoalVerdict.Pending);

        Apply(new UndrainWorker(1));

        Expect(DrainGoal.Check(State, 1), GoalVerdict.Withdrawn, "the drain was cancelled (remaining replicas: 8)");
    }

    [Fact]
    public void Drain_NeedsTheOperator_IfItsOnlyTargetIsRetired_ButNotIfThatIsSilent()
    {
        StartPausedDrain();
        fleet.Cluster.MarkUnhealthy(4);
        DrainGoal.Check(State, 1).Verdict.Should().Be(GoalVerdict.Pending);

        Apply(new DeclareDiskLost(4));

        Expect(DrainGoal.Check(State, 1), GoalVerdict.NeedsOperator, "8 shards cannot go on without you", 15_000);
    }

    [Fact]
    public void OneShardThatMayGoOn_KeepsTheGoalPending()
    {
        Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: true));
        Expect(CheckRules(5), GoalVerdict.NeedsOperator, "No eligible worker", 15_000);

        fleet.Cluster.SetShard(fleet.Shards.Last() with { Bootstrapped = false });

        CheckRules(5).Verdict.Should().Be(GoalVerdict.Pending);
    }

    [Fact]
    public void ManyStuckShards_AreCheckedInSamples_ThatTogetherCoverAll()
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 150 });
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        cluster.Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: true));
        cluster.SetShard(cluster.Current.Shards.Values.Last() with { Bootstrapped = false });

        var verdicts = Enumerable.Range(0, 3)
            .Select(seconds => cluster.Current with { ClockUnixMs = cluster.Current.ClockUnixMs + (seconds * 1000) })
            .Select(state => RulesGoal.Check(state, "docs", 5, CollectionPlacement.Default, [], default).Verdict);

        verdicts.Should().BeEquivalentTo([GoalVerdict.Pending, GoalVerdict.NeedsOperator, GoalVerdict.NeedsOperator]);
    }

    [Fact]
    public void Replacement_IsReached_OnceTheShardsAreAsLargeAsBefore_EvenIfShortOfTheirFactor()
    {
        Apply(new PauseScheduling(SchedulingKind.Repair, ""));
        Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: true));
        var check = Retire(1);
        Apply(new ResumeScheduling(SchedulingKind.Repair));

        RunUntilReached(check);

        fleet.Shards.Should().OnlyContain(shard => shard.Move == null && shard.Replicas.Length == 3);
        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Contains(4UL));
    }

    [Fact]
    public void Replacement_WhoseNewCopiesMayBeEmpty_NeedsTheOperator_AlsoInALaterWait()
    {
        fleet = CreateFleet(FleetKind.Today);
        var check = Retire(1);
        fleet.Workers.RunUntil(() => State.Workers[4].Shards.Count == 8 && State.MovingShards.IsEmpty);
        fleet.RunMinutes(1);

        Expect(check(), GoalVerdict.NeedsOperator, "The new copy on worker 4 may be empty", 15_000);
        ReplacementGoal.FindShards(State, 1).Should().HaveCount(8);
    }

    [Theory]
    [InlineData(CopyReason.Late, GoalVerdict.Pending)]
    [InlineData(CopyReason.Lacking, GoalVerdict.NeedsOperator)]
    public void NewCopy_ThatFillsByItself_NeedsTheOperatorOnlyIfMarked(CopyReason reason, GoalVerdict verdict)
    {
        fleet.Cluster.SetShard(First with { Newcomers = [3] });
        fleet.Cluster.SetReasons(First.Id, reason, 3);

        (CheckRules(3).Remaining, last.Verdict).Should().Be((1, verdict));
    }

    [Fact]
    public void Rules_AreReached_OnceNoForbiddenWorkerHasAReplica()
    {
        fleet.AddWorkers("b b b");
        var rules = new CollectionPlacement([], [], ["a"]);
        Apply(new SetCollectionPlacement("docs", 3, rules, Forced: false));
        Apply(new ResumeScheduling(SchedulingKind.Rebalance));

        RunUntilReached(() => CheckRules(3, rules));

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.All(id => id > 3));
    }

    [Fact]
    public void Rules_AreWithdrawn_IfLoosenedOrDeleted_ButNotIfTightened()
    {
        Apply(new SetCollectionPlacement("docs", 3, OnlyZoneA, Forced: false));
        CheckRules(3).Verdict.Should().Be(GoalVerdict.Reached);
        Expect(CheckRules(5, OnlyZoneA), GoalVerdict.Withdrawn, "somebody else has changed the rules");

        Apply(new SetCollectionPlacement("docs", 3, CollectionPlacement.Default, Forced: false));
        Expect(CheckRules(3, OnlyZoneA), GoalVerdict.Withdrawn, "somebody else has changed the rules");

        fleet.Cluster.DeleteCollection("docs");
        Expect(CheckRules(3), GoalVerdict.Withdrawn, "docs was deleted");
    }

    [Fact]
    public void CancelledMove_IsLost_OnlyIfItIsPausedOrUnplanned()
    {
        fleet.AddWorkers("a a");
        Apply(new DrainWorker(1));
        var moves = StartFirstMove(MoveKind.Drain);
        Apply(new CancelMove(First.Id));
        CheckPlan(moves).Verdict.Should().Be(GoalVerdict.Pending, "worker 5 can take the replica");

        Apply(new UndrainWorker(1));
        fleet.Cluster.MarkUnhealthy(5);
        Expect(CheckPlan(moves), GoalVerdict.Withdrawn, "the driver plans no other", 11_000);

        Apply(new PauseScheduling(SchedulingKind.Drain, ""));
        Expect(CheckPlan(moves), GoalVerdict.Withdrawn, "drain is paused");
    }

    [Fact]
    public void Plan_IsReached_OnceItsMovesHaveEnded()
    {
        fleet.AddWorkers("a");
        last = last with { FollowedMoves = [.. StartFirstMove(MoveKind.Rebalance)] };

        RunUntilReached(() => CheckPlan([.. last.FollowedMoves]));

        (First.Move, First.IsHost(1), First.IsHost(4)).Should().Be((null, false, true));
        ManualMoveGoals.CheckMove(State, First.Id, 1, 4).Verdict.Should().Be(GoalVerdict.Reached);
    }

    [Fact]
    public void Rollback_WithdrawsTheMove_AndIsAGoalOfItsOwn()
    {
        fleet.AddWorkers("a");
        var moves = StartFirstMove(MoveKind.Rebalance);
        fleet.Workers.RunUntil(() => First.Replicas.Contains(4UL));
        ManualMoveGoals.CheckMove(State, First.Id, 1, 4).Verdict.Should().Be(GoalVerdict.Pending);

        Apply(new CancelMove(First.Id));

        Expect(ManualMoveGoals.CheckMove(State, First.Id, 1, 4), GoalVerdict.Withdrawn, "ended without moving");
        Expect(CheckPlan(moves), GoalVerdict.Withdrawn, "rebalance is paused");
        RunUntilReached(() => ManualMoveGoals.CheckRollback(State, First.Id));
        First.IsHost(4).Should().BeFalse();
    }

    [Fact]
    public void Balance_IsPendingWithoutARunningMove_UntilTheWorkerHasItsShare()
    {
        fleet.AddWorkers("a");
        (CheckBalance().Remaining, last.Verdict).Should().Be((0, GoalVerdict.Pending));
        CheckAllMoves().Should().Match<GoalStatus>(all => all.Remaining == 6 && all.Verdict == GoalVerdict.Pending);
        Apply(new ResumeScheduling(SchedulingKind.Rebalance));

        RunUntilReached(CheckBalance);

        State.Workers[4].Shards.Should().HaveCount(6);
        CheckAllMoves().Verdict.Should().Be(GoalVerdict.Reached);
    }

    [Fact]
    public void Balance_IsWithdrawnByACancellationInAPause_UnlessAnotherMoveStarts()
    {
        fleet.AddWorkers("a a");
        StartFirstMove(MoveKind.Rebalance);
        CheckBalance().Remaining.Should().Be(1);
        Apply(new CancelMove(First.Id));
        Expect(CheckBalance(), GoalVerdict.Withdrawn, "rebalance is paused");

        Apply(new MoveReplica(fleet.Shards.Last().Id, 1, 5));

        CheckBalance().FollowedMoves.Should().ContainSingle().Which.TargetId.Should().Be(5);
    }

    [Fact]
    public void Balance_IsReached_IfOnlyAWorseSpreadCouldEvenTheCounts()
    {
        fleet = new Fleet("a b c").CreateCollection().AddWorkers("a");
        Apply(new UpdateSettings([new SettingValue("newcomer_wait_ms", 0)]));

        RunUntilReached(CheckBalance);

        State.Workers.Values.Select(worker => worker.Shards.Count).Should().Equal(4, 8, 8, 4);
    }

    [Fact]
    public void Balance_WhereNoReplicaCanMove_NeedsTheOperator()
    {
        fleet = CreateFleet(FleetKind.Today).AddWorkers("a");
        fleet.RunMinutes(1);

        Expect(CheckBalance(), GoalVerdict.NeedsOperator, "balancing cannot go on without you", 15_000);
    }

    [Fact]
    public void FirstReport_IsAwaited_OnlyForANewShard()
    {
        fleet.Cluster.CreateCollection("new");
        var id = fleet.Shards.Last().Id;

        Expect(ManualMoveGoals.CheckFirstReport(State, id), GoalVerdict.Pending, "has never had a leader");
        ManualMoveGoals.CheckFirstReport(State, First.Id).Verdict.Should().Be(GoalVerdict.Reached);
        RunUntilReached(() => ManualMoveGoals.CheckFirstReport(State, id));
    }

    [Fact]
    public void Freeze_MayEnd_OnceTheLeadersHaveReported_ButHoldsOtherGoalsBack()
    {
        Apply(new DeclareRestore(""));

        Expect(FreezeGoal.Check(State), GoalVerdict.Pending, "have not reported");
        RunUntilReached(() => FreezeGoal.Check(State));
        (CheckBalance().Verdict, CheckAllMoves().Verdict).Should().Be((GoalVerdict.Pending, GoalVerdict.Pending));
    }

    private static Fleet CreateFleet(FleetKind kind, int level = FeatureLevels.Newest)
    {
        var fleet = new Fleet("a a a", level, kind).CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("newcomer_wait_ms", 0)]));
        return fleet;
    }

    private static void Expect(GoalStatus status, GoalVerdict verdict, string reason, long confirmMs = 0)
    {
        (status.Verdict, status.ConfirmMs).Should().Be((verdict, confirmMs), status.Reason);
        status.Reason.Should().Contain(reason);
    }

    private void Apply(Command command)
    {
        var outcome = fleet.Cluster.Apply(command);
        outcome.IsAccepted.Should().BeTrue(outcome.Message);
    }

    private void StartPausedDrain()
    {
        fleet.AddWorkers("a");
        Apply(new PauseScheduling(SchedulingKind.Drain, ""));
        Apply(new DrainWorker(1));
    }

    private FollowedMove[] StartFirstMove(MoveKind kind)
    {
        Apply(new MoveReplica(First.Id, 1, 4));
        return [new(First.Id, kind, 1, 4)];
    }

    // Adds a spare worker first. Returns the check of the replacement.
    private Func<GoalStatus> Retire(ulong workerId)
    {
        fleet.AddWorkers("a");
        var before = ReplacementGoal.FindShards(State, workerId);
        fleet.StopWorkers(workerId);
        Apply(new DeclareDiskLost(workerId) { Force = true });
        return () => last = ReplacementGoal.Check(State, workerId, before, last.FollowedMoves, CancellationToken.None);
    }

    private void RunUntilReached(Func<GoalStatus> check)
    {
        check().Verdict.Should().Be(GoalVerdict.Pending);
        fleet.Workers.RunUntil(() => check().Verdict != GoalVerdict.Pending);
        check().Should().Match<GoalStatus>(status => status.Verdict == GoalVerdict.Reached && status.Remaining == 0);
    }

    private GoalStatus CheckRules(int factor, CollectionPlacement? rules = null) => last = RulesGoal.Check(
        State, "docs", factor, rules ?? CollectionPlacement.Default, last.FollowedMoves, CancellationToken.None);

    private GoalStatus CheckPlan(FollowedMove[] moves) => last = PlanGoal.Check(State, moves, CancellationToken.None);

    private GoalStatus CheckBalance() => last = BalanceGoal.Check(State, last.FollowedMoves, CancellationToken.None);

    private GoalStatus CheckAllMoves() => MoveProgress.Of(State).Judge(State, waitReasons: null).Status;
}
