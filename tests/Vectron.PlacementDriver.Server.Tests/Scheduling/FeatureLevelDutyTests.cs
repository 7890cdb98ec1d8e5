using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Tests;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class FeatureLevelDutyTests
{
    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private readonly InMemoryReplica replica;

    public FeatureLevelDutyTests()
    {
        replica = new InMemoryReplica(time, featureLevel: FeatureLevels.First);
        replica.Carry(new ClusterInitialization(replica, SettingsReading.Read().Options).Next()!);
    }

    [Fact]
    public void Next_WhenEveryMemberSupportsAHigherLevel_RaisesItOnce()
    {
        var duty = Duty();

        replica.Carry(duty.Next()!).IsAccepted.Should().BeTrue();

        replica.Current.FeatureLevel.Should().Be(FeatureLevels.Newest);
        duty.Next().Should().BeNull();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Next_WhileAMemberIsSilentOrSupportsNoHigherLevel_WaitsAndAsksAgain(int supported)
    {
        replica.MaxFeatureLevel = supported;
        var duty = Duty();
        duty.Next().Should().BeNull();
        replica.MaxFeatureLevel = FeatureLevels.Newest;

        duty.Next().Should().BeNull("members are asked every five seconds");
        time.Advance(TimeSpan.FromSeconds(5));

        duty.Next().Should().Be(new RaiseFeatureLevel(FeatureLevels.Newest));
    }

    [Fact]
    public void Next_OnANodeThatHoldsTheLevelBack_DoesNothing() => Duty("-max-feature-level 1").Next().Should().BeNull();

    [Fact]
    public void Next_OnAFollower_DoesNothing()
    {
        replica.Become(status => status with { Role = ReplicaRole.Follower });

        Duty().Next().Should().BeNull();
    }

    private FeatureLevelDuty Duty(string flags = "") => new(replica, SettingsReading.Read(flags).Options, time);
}
