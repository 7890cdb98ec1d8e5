using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>
/// Tests the fast reader for the shard lines in a snapshot. It must return the same result as the JSON serializer. If
/// it cannot read a line, it returns null, and the caller falls back to the serializer.
/// </summary>
public sealed class ShardLineReaderTests
{
    private const string NewShardLine =
        """{"shard":{"id":1,"collection":"docs","dimension":4,"distance":"dot","range":{"start":0,"end":9},"epoch":1,"replicationFactor":3,"replicas":[3,1,2],"bootstrapMembers":[3,1,2],"placementReason":["replicasPlaced",3,3,5,0]}}""";

    private const string ShardWithLeaderLine =
        """{"shard":{"id":2,"collection":"d\u00F6cs","dimension":4,"distance":"cosine","range":{"start":10,"end":18446744073709551615},"epoch":7,"replicationFactor":2,"replicas":[3,4],"bootstrapMembers":[3,1],"bootstrapped":true,"startedBy":[3],"leaderId":4,"leaderViews":[4,4],"placementReason":"as wished"}}""";

    private const string MovedShardLine =
        """{"shard":{"id":4,"collection":"docs","dimension":4,"distance":"dot","range":{"start":0,"end":9},"epoch":5,"replicationFactor":1,"replicas":[3],"bootstrapMembers":[1],"formerHosts":[{"workerId":1,"raftAddress":"w\u00F6:1","wasMember":true,"unixMs":7},{"workerId":2,"raftAddress":"w2:1","wasMember":false,"unixMs":0},{"workerId":2,"raftAddress":"","wasMember":true,"unixMs":9}],"configChangeId":12}}""";

    private const string UnsupportedShardLine =
        """{"shard":{"id":3,"collection":"docs","dimension":4,"distance":"dot","range":{"start":0,"end":9},"epoch":1,"replicationFactor":1,"replicas":[1],"bootstrapMembers":[1],"preferredLeaderId":1}}""";

    [Theory]
    [InlineData(NewShardLine)]
    [InlineData(ShardWithLeaderLine)]
    [InlineData(MovedShardLine)]
    public void TryRead_OrdinaryShard_MatchesTheSerializer(string line) =>
        new ShardLineReader().TryRead(ToUtf8Line(line)).Should().BeEquivalentTo(Deserialize(ToUtf8Line(line)).Shard);

    [Theory]
    [InlineData("w2:1", "w2:1", "w2:1")]
    [InlineData("w2:1", "w2:10", "w2:10")]
    [InlineData("w2:1", "w3:1", "w3:1")]
    [InlineData("w\u00F6:1", "w\\u00F6:1", "w\u00F6:1")]
    [InlineData("w\\n:1", "w\\n:1", "w\n:1")]
    [InlineData("w\":1", "w\":1", null)]
    [InlineData("w\t:1", "w\t:1", null)]
    public void TryRead_WithAKnownAddress_ReturnsWhatTheLineSays(string known, string json, string? expected)
    {
        var line = ToUtf8Line(MovedShardLine.Replace("w2:1", json, StringComparison.Ordinal));

        var address = CreateReaderThatKnows(known).TryRead(line)?.FormerHosts[1].RaftAddress;

        address.Should().Be(expected);
    }

    [Fact]
    public void TryRead_ScrubbedShard_NeedsNoSerializer()
    {
        var scrub = new ScrubRecord
        {
            ComparedIds = [3, 4],
            ComparedRevision = 1,
            AppliedIndex = 2,
            ComparedUnixMs = 3,
            VisitRevision = 4,
            VisitUnixMs = 5,
            CleanUnixMs = 6,
        };
        var json = JsonSerializer.Serialize(scrub, DomainJson.Default.ScrubRecord);
        var line = ShardWithLeaderLine.Insert(ShardWithLeaderLine.Length - "}}".Length, $",\"scrub\":{json}");

        var shard = new ShardLineReader().TryRead(ToUtf8Line(line));

        Assert.NotNull(shard);
        shard.Scrub.Should().BeEquivalentTo(scrub);
    }

    [Fact]
    public void TryRead_ConsecutiveShardsWithEqualValues_ShareTheSameInstances()
    {
        var reader = new ShardLineReader();

        var (first, second) = (reader.TryRead(ToUtf8Line(NewShardLine))!, reader.TryRead(ToUtf8Line(NewShardLine))!);

        second.Collection.Should().BeSameAs(first.Collection);
        ReferenceEquals(second.PlacementReason, first.PlacementReason).Should().BeTrue();
        second.BootstrapMembers.Should().Equal(second.Replicas);
    }

    [Theory]
    [InlineData(UnsupportedShardLine)]
    [InlineData("""{"worker":{"id":1}}""")]
    [InlineData("")]
    public void TryRead_UnsupportedLine_ReturnsNull(string line) => new ShardLineReader().TryRead(ToUtf8Line(line)).Should().BeNull();

    [Fact]
    public void TryRead_MutatedLines_NeverDiffersFromTheSerializer()
    {
        var reader = CreateReaderThatKnows("w2:1");
        var parsedCount = 0;

        byte[][] corpus = [ToUtf8Line(NewShardLine), ToUtf8Line(ShardWithLeaderLine), ToUtf8Line(MovedShardLine)];
        _ = new Mutator(corpus, Seeds.First) { MinInputCount = 2_000 }.Run<UnreadableStateException>(line =>
        {
            if (reader.TryRead(line) is { } shard)
            {
                parsedCount++;
                Serialize(shard).Should().Be(Serialize(Deserialize(line).Shard!));
            }
        });

        parsedCount.Should().BePositive();
    }

    private static ShardLineReader CreateReaderThatKnows(string address) =>
        new() { KnownAddresses = new IdDictionary<string>().SetItem(2, address) };

    private static byte[] ToUtf8Line(string line) => Encoding.UTF8.GetBytes(line + "\n");

    private static SnapshotLine Deserialize(byte[] line) => JsonSerializer.Deserialize(line, SnapshotChunk.LineTypeInfo)!;

    private static string Serialize(Shard shard) => JsonSerializer.Serialize(new SnapshotLine { Shard = shard }, DomainJson.Default.SnapshotLine);
}
