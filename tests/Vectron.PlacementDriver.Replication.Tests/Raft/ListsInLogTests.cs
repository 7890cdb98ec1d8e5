using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests which member list a node uses if it was killed while members were being added.</summary>
public sealed class ListsInLogTests
{
    [Theory]
    [InlineData(1, 3, FeatureLevels.Newest)]
    [InlineData(2, 4, FeatureLevels.Newest)]
    [InlineData(3, 5, FeatureLevels.Newest)]
    [InlineData(2, 4, FeatureLevels.First)]
    public async Task Start_WithUnappliedMemberLists_UsesTheSecondNewest(int lists, int members, int level)
    {
        await using var follower = await LoneFollower.StartAsync(node => node.Options = node.Options with { MaxFeatureLevel = level });
        var initialMembers = MemberConfiguration.Decode(follower.Members(), "the list").Sorted.ToImmutableArray();
        _ = await follower.AppendAsync(1, 0, 0, 1, Entry(initialMembers));
        await Until.True(() => follower.Node.Raft.Local.Members.Count == 3);

        // The leader had committed all lists but the last, and the node was killed before it could apply them.
        _ = await follower.AppendAsync(1, 1, 1, 1, [.. Enumerable.Range(1, lists).SelectMany(addedCount => new[]
        {
            LoneFollower.Entry(1, $"key{addedCount}=1"), Entry([.. initialMembers, .. Enumerable.Range(4, addedCount).Select(Newcomer)]),
        })]);
        await follower.Node.RestartAsync();

        // With an older list, this node and one other original member could elect a second leader.
        follower.Node.Raft.Local.Members.Count.Should().Be(members);
        follower.Node.Raft.Engine.Members.Should().HaveCount(members);
    }

    [Fact]
    public async Task Append_OfAListWhileThePreviousIsUnapplied_AdoptsThePreviousList()
    {
        await using var follower = await LoneFollower.StartAsync();
        var initialMembers = MemberConfiguration.Decode(follower.Members(), "the list").Sorted.ToImmutableArray();
        _ = await follower.AppendAsync(1, 0, 0, 1, Entry(initialMembers));
        await Until.True(() => follower.Node.Raft.Local.Members.Count == 3);
        var applying = new Stall();
        follower.Node.State.OnApplied = _ => applying.Wait().GetAwaiter().GetResult();

        // An entry of this size is applied in the background.
        var large = LoneFollower.Entry(1, $"key={new string('x', 100_000)}");
        _ = await follower.AppendAsync(1, 1, 1, 1, large, Entry([.. initialMembers, Newcomer(4)]));
        _ = await follower.AppendAsync(1, 3, 1, 3, Entry([.. initialMembers, Newcomer(4), Newcomer(5)]));

        follower.Node.Raft.Engine.Members.Should().HaveCount(4);
        applying.Release();
        _ = await follower.AppendAsync(1, 4, 1, 4);
        await Until.True(() => follower.Node.Raft.Engine.Members.Count == 5);
    }

    private static PeerIdentity Newcomer(int nodeId) => new((ulong)nodeId, Guid.NewGuid(), PeerAddress.Parse($"localhost:{nodeId}"));

    private static LogEntry Entry(ImmutableArray<PeerIdentity> members) => new()
    {
        Term = 1,
        Data = ByteString.CopyFrom(new MemberConfiguration(members).Bytes.Span),
        IsConfiguration = true,
    };
}
