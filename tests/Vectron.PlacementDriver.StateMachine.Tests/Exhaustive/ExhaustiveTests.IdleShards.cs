using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <content>Explores shards whose last write is in a snapshot, so a restart can cost a replica its index.</content>
public sealed partial class ExhaustiveTests
{
    private const int AtLevel9 = Level10.IndexedSnapshots - 1;

    private static readonly string[] EventsOfIdleShards =
        ["is drained", "stops", "starts", "restarts", "loses its disk", "misses 20 writes and 100 elections"];

    [Theory]
    [InlineData("is drained")]
    [InlineData("stops")]
    [InlineData("loses its disk")]
    public void Explore_AllForgotTheirIndexAtLevel9_FindsAMoveThatCannotFillItsTarget(string cause)
    {
        var start = StartIdle(AtLevel9, forgetsIndex: true, restartedCount: 3);

        var counterexamples = new Explorer(depth: 1, interruptions: 0) { Filter = ConcernsIndexes }
            .FindCounterexamples(start);

        counterexamples.Where(found => found.Kind == ViolationKind.MovedUnderLeaderWithoutIndex)
            .Select(found => found.Events).Should().ContainMatch($"worker * {cause}, *");
    }

    [Fact]
    public void Drain_AllRestartBeforeTheSnapshotAtLevel9_TradesACompleteCopyForAnEmptyOne()
    {
        var world = DrainWithRestartBeforeSnapshot(AtLevel9);

        world.Rules.Violation.Should().NotBeNull();
        world.Group.Members.Where(world.Group.HoldsAllVectors).Should().Equal(2, 3);
    }

    [Fact]
    public void Drain_AllRestartBeforeTheSnapshot_KeepsTheSource()
    {
        var world = DrainWithRestartBeforeSnapshot(FeatureLevels.Newest);

        world.Rules.Violation.Should().BeNull();
        world.Group.Members.Where(world.Group.HoldsAllVectors).Should().Equal(1, 2, 3);
    }

    [Theory]
    [InlineData(AtLevel9, true)]
    [InlineData(FeatureLevels.Newest, false)]
    public void Return_OfAMemberThatMissedWritesToALeaderWithoutIndex_IsRoutedOnlyAtLevel9(int level, bool isRouted)
    {
        var world = StartIdle(level, forgetsIndex: true, restartedCount: 0, workerCount: 3);
        var away = world.Group.Workers[2];
        away.Stop();
        Play(world, WorldEvent.WriteFew, WorldEvent.HoldElections, WorldEvent.RestartAll);

        Play(world, new WorldEvent("the member returns", copy => copy.Start(away)), WorldEvent.WriteFew);

        away.HasGap.Should().BeTrue();
        world.Rules.Violation.Should().Be(isRouted ? ViolationKind.IncompleteCopyRouted : null);
    }

    [Theory]
    [InlineData(AtLevel9)]
    [InlineData(FeatureLevels.Newest)]
    public void Drain_AfterARestartOfWorkersThatKeepTheirIndex_EndsWithoutAWriteOrAScrub(int featureLevel)
    {
        var world = StartIdle(featureLevel, forgetsIndex: false, restartedCount: 3);

        world.Apply(new DrainWorker(1));
        Explorer.RunUntilRest(world);

        world.Rules.Violation.Should().BeNull();
        world.Group.Members.Where(world.Group.HoldsAllVectors).Should().Equal(2, 3, 4);
        world.Shard.Replicas.Should().BeEquivalentTo(world.Group.Members);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(true, 0, 3, 0)]
    [InlineData(true, 0, 2, 1)]
    [InlineData(true, 1, 3, 1)]
    [InlineData(true, 3, 3, 0)]
    [InlineData(false, 1, 2, 1)]
    public void Explore_AnIdleShard_FindsNothing(bool forgetsIndex, int restartedCount, int depth, int interruptions) =>
        AssertSafe(
            new Explorer(depth + ExtraDepth, interruptions) { Filter = ConcernsIndexes },
            StartIdle(FeatureLevels.Newest, forgetsIndex, restartedCount));

    private static bool ConcernsIndexes(WorldEvent next) =>
        next.IsAboutIndexes
        || next == WorldEvent.WriteFew
        || next.Name == "a scrub"
        || EventsOfIdleShards.Any(ending => next.Name.EndsWith(ending, StringComparison.Ordinal));

    // Followers restart first, so the leader keeps its index unless all members restart.
    private static World StartIdle(int featureLevel, bool forgetsIndex, int restartedCount, int workerCount = 4)
    {
        var world = Start(
            featureLevel, hasFullSnapshots: true, workerCount, replicationFactor: 3, writeCount: 20, forgetsIndex);
        Play(world, WorldEvent.HoldElections);
        var leaderId = world.Group.LeaderId;
        foreach (var id in world.Group.Members.OrderBy(id => (id <= leaderId, id)).Take(restartedCount))
        {
            WorldEvent.Restart(world, world.Group.Find(id)!);
            Explorer.RunUntilRest(world);
        }

        return world;
    }

    private static World DrainWithRestartBeforeSnapshot(int featureLevel)
    {
        var world = StartIdle(featureLevel, forgetsIndex: true, restartedCount: 0);
        world.Apply(new DrainWorker(1));
        for (var i = 0; i < 10 && !world.Group.Members.Contains(4); i++)
        {
            world.Tick();
        }

        WorldEvent.RestartAll.Apply(world);
        for (var i = 0; i < 40; i++)
        {
            world.Tick();
        }

        world.Group.Find(4)!.HasGap.Should().BeTrue("the target ignores the snapshot of a leader that reports 0");
        return world;
    }

    private static void Play(World world, params WorldEvent[] events)
    {
        foreach (var next in events)
        {
            next.Apply(world);
            Explorer.RunUntilRest(world);
        }
    }
}
