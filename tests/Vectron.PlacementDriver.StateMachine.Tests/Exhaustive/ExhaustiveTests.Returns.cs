using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

// Four workers, of which all or the first two can return to the shard.
public sealed partial class ExhaustiveTests
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(4)]
    [InlineData(2)]
    public void Explore_Returns_FindsNothing(int returningCount) => AssertSafeWithReturns(
        new Explorer(2 + ExtraDepth, interruptions: 1) { Filter = ConcernsReturns },
        StartWithFormerMember(returningCount));

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(4)]
    [InlineData(2)]
    public void Explore_BackupsAndRestoresDuringReturns_FindsNothing(int returningCount) => AssertSafeWithReturns(
        new Explorer(3 + ExtraDepth, interruptions: 2) { Filter = next => next.IsAboutReturns || IsDrain(next) },
        StartWithFormerMember(returningCount));

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(4)]
    [InlineData(2)]
    public void Explore_WithABackupFromBeforeAReturn_FindsNothing(int returningCount)
    {
        var start = StartWithFormerMember(returningCount);
        DrainAndUndrain(start, workerId: 2);
        start.Shard.Replicas.Should().Contain(1);

        // A restore forgets that a disk was declared lost, which the model does not cover.
        static bool IsTried(WorldEvent next) => next == WorldEvent.RestoreBackup
            || (ConcernsReturns(next) && !next.Name.EndsWith("disk", StringComparison.Ordinal));
        AssertSafeWithReturns(new Explorer(2 + ExtraDepth, interruptions: 1) { Filter = IsTried }, start);
    }

    private static bool IsDrain(WorldEvent next) => next.Name.EndsWith("is drained", StringComparison.Ordinal);

    private static bool ConcernsReturns(WorldEvent next) =>
        next is { IsAboutParticipation: false, IsAboutScrubs: false, IsAboutIndexes: false }
        && next != WorldEvent.TakeBackup
        && next != WorldEvent.RestoreBackup;

    // Worker 1 has left, but still runs its old replica. The backup is from before that.
    private static World StartWithFormerMember(int returningCount)
    {
        var world = World.Create(
            FeatureLevels.Newest, hasFullSnapshots: true, workerCount: 4, replicationFactor: 3,
            returningCount: returningCount);
        Explorer.RunUntilRest(world);
        world.Group.Write(120);
        Explorer.RunUntilRest(world);
        WorldEvent.TakeBackup.Apply(world);
        DrainAndUndrain(world, workerId: 1);
        return world;
    }

    private static void DrainAndUndrain(World world, ulong workerId)
    {
        world.Apply(new DrainWorker(workerId));
        Explorer.RunUntilRest(world);
        world.Shard.Replicas.Should().NotContain(workerId);
        world.Apply(new UndrainWorker(workerId));
    }

    private void AssertSafeWithReturns(Explorer explorer, World start)
    {
        AssertSafe(explorer, start);
        explorer.ReturnCount.Should().BePositive("a driver that lets no worker return would pass too");
    }
}
