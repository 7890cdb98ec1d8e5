using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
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
        replication.Apply(new ClusterInitialization(replication, TestSettingsReader.Read().Options).GetNextCommand()!);
    }

    [Fact]
    public void GetNextCommand_WhenEveryMemberSupportsAHigherLevel_RaisesTheLevelOnce()
    {
        var task = CreateTask();

        replication.Apply(task.GetNextCommand()!).IsAccepted.Should().BeTrue();

        replication.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        task.GetNextCommand().Should().BeNull();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void GetNextCommand_WhileAMemberIsUnreachableOrSupportsNoHigherLevel_RetriesLater(int supportedLevel)
    {
        replication.MaxFeatureLevel = supportedLevel;
        var task = CreateTask();
        task.GetNextCommand().Should().BeNull();
        replication.MaxFeatureLevel = FeatureLevels.Newest;

        task.GetNextCommand().Should().BeNull("the members are polled only every five seconds");
        time.Advance(TimeSpan.FromSeconds(5));

        task.GetNextCommand().Should().Be(new RaiseFeatureLevel(FeatureLevels.Newest));
    }

    [Fact]
    public void GetNextCommand_WhenMaxFeatureLevelIsTheCurrentLevel_DoesNothing() => CreateTask("-max-feature-level 1").GetNextCommand().Should().BeNull();

    [Fact]
    public void GetNextCommand_OnAFollower_DoesNothing()
    {
        replication.UpdateStatus(status => status with { Role = RaftRole.Follower });

        CreateTask().GetNextCommand().Should().BeNull();
    }

    private FeatureLevelTask CreateTask(string flags = "") => new(replication, TestSettingsReader.Read(flags).Options, time);
}
