using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Upgrades;

public sealed class RaiseFeatureLevelTests
{
    private readonly TestCluster cluster = new(FeatureLevels.First);

    [Fact]
    public void Apply_SameHigherLevelTwice_RaisesTheLevelOnce()
    {
        cluster.Apply(new RaiseFeatureLevel(2)).Should().Be(CommandOutcome.Accepted(2));
        var revision = cluster.Current.Revision;

        cluster.Apply(new RaiseFeatureLevel(2)).Should().Be(CommandOutcome.Accepted(2));

        cluster.Current.FeatureLevel.Should().Be(2);
        cluster.Current.Revision.Should().Be(revision, "the second command changed nothing");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(FeatureLevels.Newest + 1)]
    public void Apply_UnsupportedLevel_IsRefused(int level) =>
        cluster.Apply(new RaiseFeatureLevel(level)).Message.Should().Be($"feature level {level} must be from 2 to {FeatureLevels.Newest}");

    [Fact]
    public void Apply_RaiseToLevel2_KeepsOldMessagesAsTextAndStoresNewMessagesAsCodes()
    {
        cluster.Register(1);
        cluster.SendHeartbeat(1);
        cluster.CreateCollection("old");
        cluster.Apply(new RaiseFeatureLevel(2));
        cluster.CreateCollection("new");

        var messages = cluster.Current.History.Entries.TakeLast(3).Select(entry => entry.Text).ToArray();
        messages.Select(text => text.Code is null).Should().Equal(true, false, false);
        messages[0].Should().StartWith("collection 'old' was created with ");
        messages[2].Should().StartWith("collection 'new' was created with ");
    }
}
