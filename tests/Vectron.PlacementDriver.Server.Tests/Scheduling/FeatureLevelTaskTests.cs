using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Tests;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class FeatureLevelTaskTests
{
    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private readonly InMemoryReplicationHost replication;

    public FeatureLevelTaskTests()
    {
        replication = new InMemoryReplicationHost(time, featureLevel: FeatureLevels.First);
        replication.Apply(new ClusterInitialization(replication, SettingsReading.Read().Options).Next()!);
    }

    [Fact]
    public void Next_WhenEveryMemberSupportsAHigherLevel_RaisesItOnce()
    {
        var task = CreateTask();

        replication.Apply(task.Next()!).IsAccepted.Should().BeTrue();

        replication.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        task.Next().Should().BeNull();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Next_WhileAMemberIsSilentOrSupportsNoHigherLevel_WaitsAndAsksAgain(int supported)
    {
        replication.MaxFeatureLevel = supported;
        var task = CreateTask();
        task.Next().Should().BeNull();
        replication.MaxFeatureLevel = FeatureLevels.Newest;

        task.Next().Should().BeNull("members are asked every five seconds");
        time.Advance(TimeSpan.FromSeconds(5));

        task.Next().Should().Be(new RaiseFeatureLevel(FeatureLevels.Newest));
    }

    [Fact]
    public void Next_OnANodeThatHoldsTheLevelBack_DoesNothing() => CreateTask("-max-feature-level 1").Next().Should().BeNull();

    [Fact]
    public void Next_OnAFollower_DoesNothing()
    {
        replication.Become(status => status with { Role = RaftRole.Follower });

        CreateTask().Next().Should().BeNull();
    }

    private FeatureLevelTask CreateTask(string flags = "") => new(replication, SettingsReading.Read(flags).Options, time);
}
