using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

public sealed class CreateCollectionTests
{
    [Fact]
    public void Apply_ThreeWorkers_CreatesSixteenShardsWithThreeReplicasEach()
    {
        var cluster = TestCluster.WithWorkers(3);

        cluster.Apply(new CreateCollection("docs", 128, Distance.Euclidean)).IsAccepted.Should().BeTrue();

        var collection = cluster.Current.Collections["docs"];
        collection.Should().Match<Collection>(actual =>
            actual.Dimension == 128 && actual.Distance == Distance.Euclidean && actual.ReplicationFactor == 3);
        collection.Routes.ShardIds.Should().Equal(Enumerable.Range(1, 16).Select(id => (ulong)id));
        cluster.Current.Shards.Values.Select(shard => shard.Range).Should().Equal(KeyRange.SplitWhole(16));
        cluster.Current.Shards.Values.Should().OnlyContain(shard =>
            shard.Epoch == 1
            && !shard.Bootstrapped
            && shard.LeaderId == 0
            && shard.Replicas.Length == 3
            && shard.BootstrapMembers.SequenceEqual(shard.Replicas));
        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3);
        cluster.Shard(2).Replicas.Should().Equal(2, 3, 1);
        cluster.Shard(3).Replicas.Should().Equal(3, 1, 2);
    }

    [Fact]
    public void Apply_SecondCollection_ContinuesTheShardIds()
    {
        var cluster = TestCluster.WithWorkers(3);
        cluster.CreateCollection("a");

        cluster.CreateCollection("b");

        cluster.Current.Collections["b"].Routes.LowestShardId.Should().Be(17);
    }

    [Fact]
    public void Apply_FewerWorkersThanReplicas_PlacesFewerReplicasAndKeepsTheReplicationFactor()
    {
        var cluster = TestCluster.WithWorkers(2);

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();

        cluster.Current.Collections["docs"].ReplicationFactor.Should().Be(3);
        cluster.Shard(1).Replicas.Should().Equal(1, 2);
        cluster.Shard(1).PlacementReason.Should()
            .Be("2 of 3 replicas: too few workers are eligible (2)");
    }

    [Fact]
    public void Apply_ExistingName_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(3);
        cluster.CreateCollection("docs");

        cluster.CreateCollection("docs").ShouldBeRejected(RejectionReason.AlreadyExists, "collection 'docs' already exists");

        cluster.CreateCollection("Docs").IsAccepted.Should().BeTrue("names are case-sensitive");
    }

    [Fact]
    public void Apply_NoEligibleWorker_IsRefusedWithTheReasons()
    {
        var cluster = TestCluster.WithWorkers(1);
        cluster.MarkUnhealthy(1);
        cluster.Register(2);
        cluster.Register(3, "", "search_only");
        cluster.SendHeartbeat(3);

        var outcome = cluster.CreateCollection("docs");

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.Should().Be(
            "no worker is eligible for replicas of collection 'docs': 1 joining, 1 silent or down, 0 draining or in maintenance, 1 search_only, "
            + "0 running unknown shards, 0 with a nearly full disk");
        new TestCluster().CreateCollection("docs").Message.Should().EndWith("no worker has registered");
    }

    [Fact]
    public void Apply_CollectionOrShardLimitExceeded_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(
            1, new ClusterSettings { MaxCollections = 2, MaxShards = 10, ShardsPerCollection = 4, ReplicationFactor = 1 });
        cluster.CreateCollection("a");
        cluster.CreateCollection("b");

        cluster.CreateCollection("c").ShouldBeRejected(
            RejectionReason.LimitReached, "the cluster has 2 collections, and the limit is 2: delete a collection, or raise max_collections");

        cluster.Apply(UpdateSettings.ForAll(cluster.Current.Settings with { MaxCollections = 3 }));
        cluster.CreateCollection("c").ShouldBeRejected(
            RejectionReason.LimitReached,
            "the cluster has 8 shards and a collection needs 4, but the limit is 10: delete a collection, or raise max_shards");
    }

    [Fact]
    public void Apply_ShardIdsExhausted_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(1, new ClusterSettings { ReplicationFactor = 1 });
        cluster.Machine.Restore(cluster.Current with { NextShardId = uint.MaxValue - 14 });
        cluster.CreateCollection("last").Message.Should().Contain("no shard ids are left");

        cluster.Machine.Restore(cluster.Current with { NextShardId = uint.MaxValue - 15 });
        cluster.CreateCollection("last").IsAccepted.Should().BeTrue();
        cluster.CreateCollection("beyond").Reason.Should().Be(RejectionReason.LimitReached);
    }

    [Theory]
    [InlineData("", 1, "collection name is required")]
    [InlineData("a\n", 1, "collection name 'a\\u000a' holds a control character or broken text")]
    [InlineData("a\ud800", 1, "holds a control character or broken text")]
    [InlineData("a", 0, "dimension 0 must be from 1 to 65536")]
    [InlineData("a", -1, "dimension -1 must be from 1 to 65536")]
    [InlineData("a", 65_537, "dimension 65537 must be from 1 to 65536")]
    public void Apply_InvalidValue_IsRefusedAndNamesTheValue(string name, int dimension, string expected)
    {
        var cluster = TestCluster.WithWorkers(1);

        var outcome = cluster.Apply(new CreateCollection(name, dimension, Distance.Cosine));

        outcome.Reason.Should().Be(RejectionReason.InvalidArgument);
        outcome.Message.Should().Contain(expected);
    }

    [Fact]
    public void Apply_NameOfOneMebibyte_IsRefusedWithAShortMessage()
    {
        var outcome = TestCluster.WithWorkers(1).CreateCollection(new string('x', 1 << 20));

        outcome.Message.Should().EndWith("has 1048576 bytes, at most 255 are allowed").And.Match(message => message.Length < 200);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(255)]
    public void Apply_NameOfMinimumOrMaximumLength_IsAccepted(int length) =>
        TestCluster.WithWorkers(1).CreateCollection(new string('x', length)).IsAccepted.Should().BeTrue();

    [Fact]
    public void Apply_NameOf256Utf8Bytes_IsRefused() =>
        TestCluster.WithWorkers(1).CreateCollection(new string('é', 128)).Reason.Should().Be(RejectionReason.InvalidArgument);

    [Fact]
    public void Apply_UndefinedDistance_IsRefused() =>
        TestCluster.WithWorkers(1).Apply(new CreateCollection("a", 1, (Distance)9)).Message
            .Should().Be("distance must be cosine, euclidean or dot");

    [Fact]
    public void Delete_UnknownOrInvalidName_IsRefused()
    {
        var cluster = new TestCluster();

        cluster.DeleteCollection("x").ShouldBeRejected(RejectionReason.NotFound, "collection 'x' not found");
        cluster.DeleteCollection("").ShouldBeRejected(RejectionReason.InvalidArgument, "collection name is required");
    }

    [Theory]
    [InlineData("", Distance.Cosine)]
    [InlineData("COSINE", Distance.Cosine)]
    [InlineData("Euclidean", Distance.Euclidean)]
    [InlineData("dot", Distance.Dot)]
    public void DistanceName_InAnyLetterCase_IsParsed(string name, Distance expected)
    {
        DistanceName.TryParse(name, out var distance).Should().BeTrue();
        distance.Should().Be(expected);
        DistanceName.Of(distance).Should().Be(expected.ToString().ToLowerInvariant());
    }

    [Theory]
    [InlineData("manhattan")]
    [InlineData(" cosine")]
    [InlineData("0")]
    public void DistanceName_UnknownName_IsNotParsed(string name) =>
        DistanceName.TryParse(name, out _).Should().BeFalse();
}
