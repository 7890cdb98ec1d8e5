using System.Globalization;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>Checks <see cref="SafetyRules"/> for every short sequence of events that can happen to one shard.</summary>
public sealed partial class ExhaustiveTests(ITestOutputHelper output)
{
    private const int AtLevel3 = Level4.ProvenRemovals - 1;
    private const int AtLevel4 = Level5.Participation - 1;

    private static readonly int ExtraDepth = int.Parse(Environment.GetEnvironmentVariable("VECTRON_EXTRA_DEPTH") ?? "0", CultureInfo.InvariantCulture);

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(false, 4, 3, 20, 3, 0)]
    [InlineData(false, 4, 3, 20, 2, 1)]
    [InlineData(false, 4, 3, 0, 2, 1)]
    [InlineData(false, 3, 1, 0, 2, 1)]
    [InlineData(false, 5, 5, 120, 2, 1)]
    [InlineData(true, 4, 3, 120, 2, 1)]
    [InlineData(true, 5, 5, 20, 2, 1)]
    public void Explore_AtTheNewestLevel_FindsNothing(bool hasFullSnapshots, int workerCount, int replicationFactor, ulong writeCount, int depth, int interruptions) =>
        AssertSafe(new Explorer(depth + ExtraDepth, interruptions), Start(FeatureLevels.Newest, hasFullSnapshots, workerCount, replicationFactor, writeCount));

    [Fact]
    [Trait("Category", "Long")]
    public void Explore_AfterAnUpgradeWithEmptyCopies_FindsNothing()
    {
        var start = Start(AtLevel3, hasFullSnapshots: false, workerCount: 4, replicationFactor: 1, writeCount: 20);
        WorldEvent.HoldElections.Apply(start);
        WorldEvent.SetFactor(3).Apply(start);
        Explorer.RunUntilRest(start);
        start.Shard.Replicas.Select(start.Group.IsComplete).Should().Equal(true, false, false);
        start.Apply(new RaiseFeatureLevel(FeatureLevels.Newest));

        AssertSafe(new Explorer(2 + ExtraDepth, interruptions: 1), start);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Explore_AfterAnUpgradeJustBeforeAnUnsafeRemoval_FindsNothing()
    {
        var start = Start(AtLevel3, hasFullSnapshots: false, workerCount: 4, replicationFactor: 3, writeCount: 20);
        WorldEvent.HoldElections.Apply(start);
        start.Apply(new DrainWorker(1));
        for (var i = 0; i < 10 && start.Shard.Move?.Phase != MovePhase.RemovalDue; i++)
        {
            start.Tick();
        }

        start.Shard.Move.Should().BeEquivalentTo(new { Phase = MovePhase.RemovalDue });
        start.Apply(new RaiseFeatureLevel(FeatureLevels.Newest));

        AssertSafe(new Explorer(2 + ExtraDepth, interruptions: 0), start);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Explore_StopsAndALowerFactorAtTheNewestLevel_FindsNothing() => AssertSafe(
        new Explorer(3 + ExtraDepth, interruptions: 1) { Filter = IsStopOrFactor3 },
        Start(FeatureLevels.Newest, hasFullSnapshots: true, workerCount: 5, replicationFactor: 5, writeCount: 20));

    [Fact]
    public void Explore_StopsAndALowerFactorAtLevel3_FindsALostMajority()
    {
        var start = Start(AtLevel3, hasFullSnapshots: true, workerCount: 5, replicationFactor: 5, writeCount: 20);

        var counterexample = new Explorer(depth: 3, interruptions: 0) { Filter = IsStopOrFactor3 }.FindCounterexamples(start).First();

        counterexample.Kind.Should().Be(ViolationKind.MajorityLost);
        counterexample.Events.Should().StartWith("factor 3, worker 1 stops, worker 2 stops");
    }

    [Fact]
    public void Explore_AShortLogAtLevel3_FindsThatADrainLosesACopy()
    {
        var start = Start(AtLevel3, hasFullSnapshots: false, workerCount: 4, replicationFactor: 3, writeCount: 20);

        var counterexample = new Explorer(depth: 2, interruptions: 0).FindCounterexamples(start).First();

        counterexample.Kind.Should().Be(ViolationKind.CompleteCopyRemoved);
        counterexample.Events.Should().StartWith("100 elections, worker 1 is drained");
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(4, 3, 3, 0)]
    [InlineData(4, 3, 2, 1)]
    [InlineData(5, 5, 3, 0)]
    public void Explore_MembersThatTakeNoPart_FindsNothing(int workerCount, int replicationFactor, int depth, int interruptions)
    {
        var start = Start(FeatureLevels.Newest, hasFullSnapshots: true, workerCount, replicationFactor, writeCount: 20);
        start.Rules.CanStop = (state, id) => StopForecaster.Forecast(state, [id]).CanStop;
        start.Rules.CanStop(start.State, 1).Should().BeTrue("a driver that approves no stop would pass too");

        AssertSafe(new Explorer(depth + ExtraDepth, interruptions) { Filter = AffectsTheMajority }, start);
    }

    [Theory]
    [InlineData("is cut off from its group")]
    [InlineData("restarts and opens slowly")]
    [InlineData("crashes and is suspected")]
    public void Explore_WithTheStopRuleOfLevel4_FindsAnUnsafeStop(string fault)
    {
        var start = Start(AtLevel4, hasFullSnapshots: true, workerCount: 3, replicationFactor: 3, writeCount: 20);

        // Forecasts do not depend on the feature level, so the former rule is repeated here.
        start.Rules.CanStop = (state, id) => state.Shards[ModelGroup.ShardId] is var shard
            && (state.CountLiveReplicas(shard) <= shard.MemberCount / 2 || state.GetReplicas(shard).Count(replica => replica.IsLive, exceptId: id) > shard.MemberCount / 2);
        var explorer = new Explorer(depth: 1, interruptions: 0) { Filter = next => next.Name.EndsWith(fault, StringComparison.Ordinal) };

        explorer.FindCounterexamples(start).First().Kind.Should().Be(ViolationKind.UnsafeStopApproved);
    }

    [Fact]
    public void Explore_CutOffMembersAndALowerFactorAtLevel4_FindsALostMajority()
    {
        var start = Start(AtLevel4, hasFullSnapshots: true, workerCount: 5, replicationFactor: 5, writeCount: 20);
        var explorer = new Explorer(depth: 3, interruptions: 0) { Filter = next => next.Name == "factor 3" || next.Name.EndsWith("from its group", StringComparison.Ordinal) };

        explorer.FindCounterexamples(start).First().Kind.Should().Be(ViolationKind.MajorityLost);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(3, 0)]
    [InlineData(2, 1)]
    public void Explore_BlipsOldReportsAndScrubs_FindsNothing(int depth, int interruptions) =>
        AssertSafe(new Explorer(depth + ExtraDepth, interruptions) { Filter = ConcernsScrubs }, StartWithScrubRules(FeatureLevels.Newest));

    [Theory]
    [InlineData(nameof(ViolationKind.RemovedWithoutScrub), "factor 1 during a scrub")]
    [InlineData(nameof(ViolationKind.LeftOutOfRoute), "repeats an old report")]
    public void Explore_BlipsOldReportsAndScrubsAtLevel4_FindsViolations(string kind, string cause) =>
        new Explorer(depth: 1, interruptions: 0) { Filter = ConcernsScrubs }.FindCounterexamples(StartWithScrubRules(AtLevel4))
            .Should().Contain(found => found.Kind.ToString() == kind && found.Events.Contains(cause, StringComparison.Ordinal));

    private static bool ConcernsScrubs(WorldEvent next) =>
        next.IsAboutScrubs || next.Name == "factor 1" || next.Name.EndsWith("restarts and misses 120 writes", StringComparison.Ordinal) || next.Name.EndsWith("is confirmed", StringComparison.Ordinal);

    private static World StartWithScrubRules(int featureLevel)
    {
        var start = Start(featureLevel, hasFullSnapshots: false, workerCount: 3, replicationFactor: 3, writeCount: 20);
        start.Rules.ChecksScrubs = true;
        return start;
    }

    private static bool AffectsTheMajority(WorldEvent next) =>
        next.IsAboutParticipation || IsStopOrFactor3(next) || next.Name == "factor 1" || next.Name.EndsWith("is drained", StringComparison.Ordinal);

    private static bool IsStopOrFactor3(WorldEvent next) => next.Name == "factor 3" || next.Name.EndsWith("stops", StringComparison.Ordinal);

    private static World Start(
        int featureLevel, bool hasFullSnapshots, int workerCount, int replicationFactor, ulong writeCount,
        bool forgetsIndex = false)
    {
        var world = World.Create(featureLevel, hasFullSnapshots, workerCount, replicationFactor, forgetsIndex);
        Explorer.RunUntilRest(world);
        if (writeCount > 0)
        {
            world.Group.Write(writeCount);
            Explorer.RunUntilRest(world);
        }

        return world;
    }

    private void AssertSafe(Explorer explorer, World start)
    {
        string[] counterexamples = [.. explorer.FindCounterexamples(start).Take(5).Select(found => $"{found.Kind}: {found.Events}")];

        output.WriteLine($"{explorer.StateCount} states, {explorer.RemovalCount} of them followed by a removal");
        Assert.True(counterexamples.Length == 0, string.Join('\n', counterexamples));
        explorer.RemovalCount.Should().BePositive("a driver that never removes a replica would pass too");
    }
}
