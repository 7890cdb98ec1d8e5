using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Tests.Fuzz;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

/// <summary>
/// The fast reader of shard lines either returns the same result as the serializer or falls back to the serializer.
/// </summary>
public sealed class ShardLineReaderTests
{
    private const string NewShardLine =
        """{"shard":{"id":1,"collection":"docs","dimension":4,"distance":"dot","range":{"start":0,"end":9},"epoch":1,"replicationFactor":3,"replicas":[3,1,2],"bootstrapMembers":[3,1,2],"placementReason":["replicasPlaced",3,3,5,0]}}""";

    private const string ShardWithLeaderLine =
        """{"shard":{"id":2,"collection":"d\u00F6cs","dimension":4,"distance":"cosine","range":{"start":10,"end":18446744073709551615},"epoch":7,"replicationFactor":2,"replicas":[3,4],"bootstrapMembers":[3,1],"bootstrapped":true,"leaderId":4,"leaderViews":[4,4],"placementReason":"as wished"}}""";

    private const string UnusualShardLine =
        """{"shard":{"id":3,"collection":"docs","dimension":4,"distance":"dot","range":{"start":0,"end":9},"epoch":1,"replicationFactor":1,"replicas":[1],"bootstrapMembers":[1],"preferredLeaderId":1}}""";

    [Theory]
    [InlineData(NewShardLine)]
    [InlineData(ShardWithLeaderLine)]
    public void TryRead_OrdinaryShard_MatchesTheSerializer(string line) =>
        new ShardLineReader().TryRead(Bytes(line)).Should().BeEquivalentTo(Parse(Bytes(line)).Shard);

    [Fact]
    public void TryRead_AdjacentShards_ShareTheirValues()
    {
        var reader = new ShardLineReader();

        var (first, second) = (reader.TryRead(Bytes(NewShardLine))!, reader.TryRead(Bytes(NewShardLine))!);

        second.Collection.Should().BeSameAs(first.Collection);
        ReferenceEquals(second.PlacementReason, first.PlacementReason).Should().BeTrue();
        second.BootstrapMembers.Should().Equal(second.Replicas);
    }

    [Theory]
    [InlineData(UnusualShardLine)]
    [InlineData("""{"worker":{"id":1}}""")]
    [InlineData("")]
    public void TryRead_AnythingElse_FallsBackToTheSerializer(string line) => new ShardLineReader().TryRead(Bytes(line)).Should().BeNull();

    [Fact]
    public void TryRead_ChangedLines_NeverDiffersFromTheSerializer()
    {
        var reader = new ShardLineReader();
        var parsed = 0;

        _ = new Mutator([Bytes(NewShardLine), Bytes(ShardWithLeaderLine)], seed: 1).Run<UnreadableStateException>(line =>
        {
            if (reader.TryRead(line) is { } shard)
            {
                parsed++;
                Write(shard).Should().Be(Write(Parse(line).Shard!));
            }
        });

        parsed.Should().BePositive();
    }

    private static byte[] Bytes(string line) => Encoding.UTF8.GetBytes(line + "\n");

    private static SnapshotLine Parse(byte[] line) => JsonSerializer.Deserialize(line, SnapshotPiece.LineType)!;

    private static string Write(Shard shard) => JsonSerializer.Serialize(new SnapshotLine { Shard = shard }, DomainJson.Default.SnapshotLine);
}
