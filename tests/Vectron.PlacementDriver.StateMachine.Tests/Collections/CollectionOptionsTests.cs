using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

/// <summary>Tests collection options. Workers 1 to 4 are in zone "east", and workers 5 and 6 are in zone "west".</summary>
public sealed class CollectionOptionsTests
{
    private static readonly CollectionOptions NoOptions =
        new(0, 0, CollectionPlacement.Default, DeleteProtected: false, Forced: false);

    private readonly TestCluster cluster = new();

    public CollectionOptionsTests()
    {
        for (var number = 1; number <= 6; number++)
        {
            cluster.Register(number, number <= 4 ? "east" : "west");
            cluster.SendHeartbeat((ulong)number);
        }
    }

    [Fact]
    public void Create_WithOptions_AppliesThemToTheInitialPlacement()
    {
        Create(NoOptions with { Shards = 5, ReplicationFactor = 1, Placement = InZones("west", "west") }).IsAccepted.Should().BeTrue();

        cluster.Current.Shards.Values.Should().HaveCount(5)
            .And.OnlyContain(shard => shard.ReplicationFactor == 1 && shard.Replicas.Length == 1 && shard.Replicas[0] >= 5);
        cluster.Current.Collections["docs"].Should().BeEquivalentTo(new { ReplicationFactor = 1, ChosenShards = 5, Placement = InZones("west") });
    }

    [Fact]
    public void Create_WithoutShardCountOrReplicationFactor_UsesTheClusterSettings()
    {
        Create(NoOptions);

        cluster.Current.Shards.Values.Should().HaveCount(16).And.OnlyContain(shard => shard.Replicas.Length == 3);
        cluster.Current.Collections["docs"].ChosenShards.Should().BeNull();
    }

    [Fact]
    public void Create_WithFewerSuitableWorkersThanReplicas_SucceedsOnlyIfForcedAndSomeWorkerIsSuitable()
    {
        Create(NoOptions with { Placement = InZones("west") }).Message.ToString().Should()
            .Be("collection 'docs' needs 3 replicas of each shard, but its rules allow only 2 of the 6 eligible workers");

        // The zone is misspelled on purpose, so no worker is suitable. Even a forced request needs at least one.
        Create(NoOptions with { Placement = InZones("wset"), Forced = true }).Reason.Should().Be(RejectionReason.FailedPrecondition);

        Create(NoOptions with { Placement = InZones("west"), Forced = true }).IsAccepted.Should().BeTrue();

        cluster.Current.MisreplicatedShards.Should().HaveCount(16);
    }

    [Theory]
    [InlineData(-1, 0, "must be from 1 to 4096")]
    [InlineData(4_097, 0, "must be from 1 to 4096")]
    [InlineData(0, 8, "must be from 1 to 7")]
    [InlineData(0, 2, "must be odd")]
    public void Create_WithInvalidShardCountOrReplicationFactor_ReportsTheAllowedValues(int shards, int replicationFactor, string expectedError) =>
        Create(NoOptions with { Shards = shards, ReplicationFactor = replicationFactor }).Message.ToString().Should().Contain(expectedError);

    [Fact]
    public void Create_WithOptions_RequiresTheCollectionOptionsFeatureLevel() =>
        new CreateCollection("docs", 4, Distance.Cosine) { Options = NoOptions }
            .CheckFeatureLevel(new TestCluster(Level3.CollectionOptions - 1).Current).Should().NotBeNull();

    [Fact]
    public void ShardThatNeverGetsALeader_IsReplacedUnderThePlacementRules()
    {
        Create(NoOptions with { Shards = 1, ReplicationFactor = 1, Placement = InZones("west") });
        cluster.MarkDown(5);

        cluster.Apply(new ReplaceUnledShards([1]));

        // Shard 2 has replaced shard 1. Worker 6 is the only worker in zone "west" that is still up.
        cluster.Shard(2).Replicas.Should().Equal(6);
    }

    [Fact]
    public void Delete_IsRefusedWhileTheCollectionIsProtected()
    {
        Create(NoOptions with { DeleteProtected = true });
        cluster.CreateCollection("other");

        cluster.DeleteCollection("docs").Message.ToString().Should().EndWith("run 'vectron-pd collections unprotect' on it");
        cluster.DeleteCollection("other").IsAccepted.Should().BeTrue("protection is off by default");
        cluster.Apply(new SetDeleteProtection("other", IsProtected: true)).Reason.Should().Be(RejectionReason.NotFound);

        cluster.Apply(new SetDeleteProtection("docs", IsProtected: false));
        cluster.DeleteCollection("docs").IsAccepted.Should().BeTrue();
    }

    private static CollectionPlacement InZones(params string[] zones) => new([], [.. zones], []);

    private CommandOutcome Create(CollectionOptions options) => cluster.Apply(new CreateCollection("docs", 4, Distance.Cosine) { Options = options });
}
