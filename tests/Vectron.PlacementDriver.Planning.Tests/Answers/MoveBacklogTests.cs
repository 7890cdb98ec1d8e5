using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

/// <summary>A repair or drain says how long it will take, and which setting limits it.</summary>
public sealed class MoveBacklogTests(ITestOutputHelper output)
{
    private readonly Fleet fleet = new("a b c a b c a b c", kind: FleetKind.FullSnapshots);

    private MoveBacklog? Backlog => MoveBacklog.Find(new HealthContext(fleet.State));

    private string RepairOutlook => fleet.State.GetFinding("shards-under-replicated")!.Outlook;

    [Theory]
    [InlineData("max_moves")]
    [InlineData("max_moves_per_worker")]
    [InlineData("max_moves_per_zone")]
    public void Outlook_OfARepair_NamesOnlyTheExhaustedSetting(string setting)
    {
        CreateCollections(3);
        RaiseLimits();
        Set(setting, 1);

        LoseDisk(3);

        RepairOutlook.Should().Match($"*have 16 moves left, but the time cannot*limited by {setting}=1; *");
    }

    [Fact]
    public void Outlook_WhileStartedMovesWaitForTheirLeader_NamesThatSetting()
    {
        CreateCollections(3);
        RaiseLimits();
        Set("max_moves_per_leader", 1);

        Start(new DrainWorker(3));
        fleet.Workers.RunFor(15_000);

        MoveProgress.Of(fleet.State).Outlook.Should().Match("*limited by max_moves_per_leader=1; *");
    }

    [Fact]
    public void Outlook_OfADrain_HasTheTimeAndIsTheSameInEveryReport()
    {
        CreateCollections(3);
        RaiseLimits();
        Set("max_moves_per_worker", 1);

        Start(new DrainWorker(3));
        fleet.Workers.RunUntil(() => Backlog?.EstimateMs() > 0);

        var outlook = MoveProgress.Of(fleet.State).Outlook;
        outlook.Should().Match("*will take about *limited by max_moves_per_worker=1; *");
        fleet.State.GetFinding("worker-draining")!.Outlook.Should().EndWith(outlook);
        fleet.DescribeMoveProgress().Should().Contain(outlook, Exactly.Once());
    }

    [Fact]
    public void Outlook_WhenNoMoveWaits_NamesNoSetting()
    {
        CreateCollections(3);
        RaiseLimits();
        Set("max_moves", 16);

        LoseDisk(3);

        RepairOutlook.Should().Contain("16 moves left").And.NotContain("max_moves");
    }

    [Fact]
    public void Outlook_WhileRepairsArePaused_PromisesNothing()
    {
        CreateCollections(3);
        Set("max_moves", 4);
        LoseDisk(3);

        Start(new PauseScheduling(SchedulingKind.Repair, ""));

        RepairOutlook.Should().Contain("paused").And.NotContain("left");
        MoveProgress.Of(fleet.State).Outlook.Should().BeEmpty();
    }

    [Fact]
    public void Outlook_ForAHigherFactor_CountsEveryMissingReplica()
    {
        CreateCollections(1);

        Start(new SetCollectionPlacement("c0", 5, CollectionPlacement.Default, Forced: false));

        RepairOutlook.Should().Contain("32 moves left");
    }

    [Fact]
    public void Outlook_LeavesOutShardsThatCannotBeRepaired()
    {
        CreateCollections(3);
        Start(new SetCollectionPlacement("c0", 3, new CollectionPlacement(["gpu"], [], []), Forced: true));
        var repairableCount = fleet.Shards.Count(shard => shard.Collection != "c0" && shard.Replicas.Contains(3UL));

        LoseDisk(3);

        RepairOutlook.Should().Contain($"have {repairableCount} moves left").And.Contain("is waiting");
    }

    [Theory]
    [InlineData(90, "90 min")]
    [InlineData(179, "2 h 59 min")]
    public void Format_KeepsTheMinutes(int minutes, string expected) =>
        MoveTimeEstimator.Format(minutes * Fleet.MinuteMs).Should().Be(expected);

    [Fact]
    [Trait("Category", "Long")]
    public void Estimate_AfterALostDisk_IsCloseFromTheSecondMinute()
    {
        CreateCollections(20);

        LoseDisk(3);
        fleet.RunMinutes(2);

        ShouldEstimateTheRest();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Estimate_AfterTheLimitsWereRaised_FollowsAtOnce()
    {
        CreateCollections(60);
        LoseDisk(3);
        fleet.RunMinutes(5);

        RaiseLimits();

        ShouldEstimateTheRest();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Estimate_WhenOneWorkerLeadsMostShards_AllowsForTheSlowEnd()
    {
        CreateCollections(30);
        foreach (var shard in fleet.Shards)
        {
            var leaderId = shard.Id % 4 == 0 ? shard.Replicas.Max() : shard.Replicas.Min();
            fleet.Workers[shard.Id].TransferLeadership([leaderId], _ => true);
        }

        LoseDisk(3);
        fleet.RunMinutes(2);

        ShouldEstimateTheRest();
    }

    private void ShouldEstimateTheRest()
    {
        var estimates = new List<(long UnixMs, long RemainingMs)>();
        while (Backlog is { } backlog)
        {
            estimates.Should().HaveCountLessThan(1_000);
            estimates.Add((fleet.Cluster.UnixMs, backlog.EstimateMs()));
            fleet.Workers.RunFor(20_000);
        }

        var times = estimates.ConvertAll(
            estimate => (Estimated: estimate.RemainingMs, Actual: fleet.Cluster.UnixMs - estimate.UnixMs));
        output.WriteLine($"Estimated and actual milliseconds: {string.Join(' ', times)}");
        fleet.Shards.Should().NotContain(shard => shard.Replicas.Contains(3UL));
        times.Should().OnlyContain(
            time => Math.Abs(time.Estimated - time.Actual) <= (time.Actual / 5) + Fleet.MinuteMs);
    }

    private void CreateCollections(int count)
    {
        Set("shards_per_collection", 16);
        for (var i = 0; i < count; i++)
        {
            fleet.Cluster.CreateCollection($"c{i}").IsAccepted.Should().BeTrue();
        }

        fleet.Workers.Bootstrap();
    }

    private void LoseDisk(ulong workerId)
    {
        fleet.StopWorkers(workerId);
        fleet.Workers.RunFor(35_000);
        Start(new DeclareDiskLost(workerId));
    }

    private void RaiseLimits()
    {
        Set("max_moves_per_worker", 64);
        Set("max_moves_per_leader", 16);
    }

    private void Set(string setting, long value) => Start(new UpdateSettings([new SettingValue(setting, value)]));

    // Applies a command, and starts the moves that it calls for.
    private void Start(Command command)
    {
        fleet.Cluster.Apply(command).IsAccepted.Should().BeTrue();
        fleet.Workers.RunScheduledTasks();
    }
}
