using System.Buffers;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

/// <summary>The fast writer must produce the serializer's bytes, or nodes would disagree about their hashes.</summary>
public sealed class ShardLineWriterTests
{
    private static readonly Shard NewShard = TestCluster.WithOneShard().Shard(1);

    [Fact]
    public void TryWrite_EachCombinationOfCommonMembers_MatchesTheSerializer()
    {
        Func<Shard, Shard>[] changes =
        [
            shard => shard with { Bootstrapped = true, Epoch = ulong.MaxValue },
            shard => shard with { StartedBy = [2, 1], Dimension = int.MinValue },
            shard => shard with { LeaderId = 3, LeaderViews = [3, 0, 3] },
            shard => shard with { Outsiders = [new(1, 5), new(2, 6) { IsRemoved = true }] },
            shard => shard with { PlacementReason = CodedMessage.Empty, Replicas = [] },
            shard => shard with { FormerHosts = [new(4, "[::1]:2", WasMember: true, 7)], ConfigChangeId = 9 },
            shard => shard with { CopyRecords = [new(1, CopyReason.Gap, 8)] },
            shard => shard with { ScrubbedEpoch = 0, Scrub = new ScrubRecord { ComparedIds = [1, 2] } },
        ];
        List<Shard> shards = [NewShard];
        foreach (var change in changes)
        {
            shards.AddRange([.. shards.Select(change)]);
        }

        shards.Add(NewShard with { Outsiders = [], CopyRecords = [] });
        shards.Add(NewShard with { FormerHosts = [new(0, "", WasMember: false, 0), new(5, "\u00F6+<:1", true, -1)] });
        shards.AddRange(Enum.GetValues<Distance>().Select(distance => NewShard with { Distance = distance }));
        shards.ForEach(AssertMatchesTheSerializer);
    }

    [Fact]
    public void TryWrite_AnyName_MatchesTheSerializer()
    {
        var shortNames = Enumerable.Range(0, 256).Select(code => $"a{(char)code}");
        foreach (var name in shortNames.Concat(["", "\U0001F600", "\uD800", new string('x', 5_000)]))
        {
            AssertMatchesTheSerializer(NewShard with { Collection = name });
        }
    }

    [Fact]
    public void TryWrite_UncommonMember_WritesNothing() =>
        Write(NewShard with { Sealed = true }, includeMessages: true).Should().Be((false, ""));

    [Fact]
    public void TryWrite_RareMemberThatWasReset_MatchesTheSerializer()
    {
        var shard = NewShard with { Sealed = true, Origins = [2] } with { Sealed = false, Origins = [] };

        shard.Should().Be(NewShard);
        AssertMatchesTheSerializer(shard);
    }

    [Fact]
    public void Shard_HasNoFieldThatTheWriterLeavesOut()
    {
        const int WrittenMemberCount = 20;

        typeof(Shard).GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Should().HaveCount(
            WrittenMemberCount + 1, "a new member belongs in Shard.RareMembers, or must be added to ShardLineWriter");
    }

    private static void AssertMatchesTheSerializer(Shard shard)
    {
        foreach (var includeMessages in (ReadOnlySpan<bool>)[true, false])
        {
            var format = SnapshotFormat.Of(FeatureLevels.Newest, includeMessages);
            var expected = JsonSerializer.Serialize(new SnapshotLine { Shard = shard }, format);
            Assert.Equal((true, expected), Write(shard, includeMessages));
        }
    }

    private static (bool IsWritten, string Line) Write(Shard shard, bool includeMessages)
    {
        var output = new ArrayBufferWriter<byte>();
        var format = SnapshotFormat.Of(FeatureLevels.Newest, includeMessages);
        using var writer = new ShardLineWriter(output, format.Options, includeMessages);
        return (writer.TryWrite(shard), Encoding.UTF8.GetString(output.WrittenSpan));
    }
}
