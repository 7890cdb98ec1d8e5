using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Takeover;

/// <summary>Tests which distance and replication factor an imported collection gets.</summary>
public sealed class ImportedSettingsTests
{
    [Theory]
    [InlineData("cosine", "cosine")]
    [InlineData("euclidean", "euclidean")]
    [InlineData("dot", "dot")]
    [InlineData("", "euclidean")]
    [InlineData("Cosine", "euclidean")]
    [InlineData("cosine ", "euclidean")]
    [InlineData("DOT", "euclidean")]
    [InlineData("l2", "euclidean")]
    public void Distance_IsWhatTheWorkersUse_WithANoteIfItsNameChanges(string word, string expected)
    {
        var cluster = CreateCluster("3@1");
        cluster.Collections[0].Distance = word;

        ImportRequestBuilder.Build(cluster, 3, "old")[0].Collections[0].Distance.Should().Be(expected);
        TakeoverChecks.Run(cluster, 3).Notes
            .Count(note => note.Contains("is imported as euclidean", StringComparison.Ordinal))
            .Should().Be(word == expected ? 0 : 1);
    }

    // "4@2" is a shard with four replicas at epoch 2, so three of them are original.
    [Theory]
    [InlineData("2@1 2@1", 2)]
    [InlineData("3@1 4@2", 3)]
    [InlineData("3@3 4@2", 3)]
    [InlineData("1@1", 1)]
    public void Factor_IsTheFewestReplicas_IfNoShardHasMoreOriginalOnes(string shards, int expected)
    {
        var cluster = CreateCluster(shards, "5@1");

        new ReplicaCountCheck(cluster, namedFactor: null).FindObstacles().Should().BeEmpty();
        ImportRequestBuilder.Build(cluster, replicationFactor: null, "old")[0].Collections
            .Select(collection => collection.ReplicationFactor).Should().Equal(expected, 5);
    }

    [Theory]
    [InlineData("3@1 2@2")]
    [InlineData("4@2 4@2")]
    [InlineData("3@3")]
    public void UnclearFactor_IsRefused_UnlessTheOperatorNamesOne(string shards)
    {
        var cluster = CreateCluster("3@1", shards);

        new ReplicaCountCheck(cluster, namedFactor: null).FindObstacles()
            .Should().ContainSingle().Which.Should().Match("*'c1' is unclear*--replication-factor");
        new ReplicaCountCheck(cluster, namedFactor: 3).FindObstacles().Should().BeEmpty();
        ImportRequestBuilder.Build(cluster, 3, "old")[0].Collections
            .Should().OnlyContain(collection => collection.ReplicationFactor == 3);
    }

    private static OldClusterState CreateCluster(params string[] shardsOfEachCollection)
    {
        var collections = shardsOfEachCollection.Select((shards, index) => new GetCollectionStatusResponse
        {
            Name = $"c{index}",
            Dimension = 4,
            Distance = "cosine",
            Shards = { shards.Split(' ').Select(CreateShard) },
        }).ToArray();
        return new OldClusterState([], [], [.. collections.Select(each => each.Name)], [.. collections], null, []);
    }

    private static ShardStatus CreateShard(string text) => new()
    {
        Replicas = { Enumerable.Range(1, text[0] - '0').Select(id => (ulong)id) },
        ShardEpoch = (ulong)(text[2] - '0'),
    };
}
