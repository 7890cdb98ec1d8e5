using System.Collections.Immutable;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests which member list a node uses if it was killed while members were being added.</summary>
public sealed class UnappliedMemberListTests
{
    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 4)]
    [InlineData(3, 5)]
    [Trait("Category", "Long")]
    public async Task Start_WithUnappliedMemberLists_UsesTheSecondNewestList(
        int unappliedListCount, int expectedMemberCount)
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var initialMembers = MemberConfiguration.Decode(follower.EncodeMemberList(), "the list").SortedMembers.ToImmutableArray();
        _ = await follower.AppendAsync(1, 0, 0, 1, MemberListEntry(initialMembers));
        await TestWait.UntilAsync(() => follower.Node.Raft.Local.Members.Count == 3);

        // The leader has committed every member list except the last. The follower restarts before it applies them.
        _ = await follower.AppendAsync(1, 1, 1, 1, [.. Enumerable.Range(1, unappliedListCount).SelectMany(addedCount => new[]
        {
            StandaloneFollower.CreateEntry(1, $"key{addedCount}=1"), MemberListEntry([.. initialMembers, .. Enumerable.Range(4, addedCount).Select(CreateNewMember)]),
        })]);
        await follower.Node.RestartAsync();

        // The node must use the second-newest list. If it used an older one, this node and one other original member
        // could elect a second leader.
        follower.Node.Raft.Local.Members.Count.Should().Be(expectedMemberCount);
        follower.Node.Raft.Engine.Members.Should().HaveCount(expectedMemberCount);
    }

    [Fact]
    public async Task Append_OfAMemberListWhileThePreviousListIsUnapplied_AdoptsThePreviousList()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var initialMembers = MemberConfiguration.Decode(follower.EncodeMemberList(), "the list").SortedMembers.ToImmutableArray();
        _ = await follower.AppendAsync(1, 0, 0, 1, MemberListEntry(initialMembers));
        await TestWait.UntilAsync(() => follower.Node.Raft.Local.Members.Count == 3);
        var applyStall = new Stall();
        follower.Node.State.OnApplied = _ => applyStall.WaitAsync().GetAwaiter().GetResult();

        // An entry this large is applied in the background, so the stall does not block the append calls.
        var largeEntry = StandaloneFollower.CreateEntry(1, $"key={new string('x', 100_000)}");
        _ = await follower.AppendAsync(1, 1, 1, 1, largeEntry, MemberListEntry([.. initialMembers, CreateNewMember(4)]));
        _ = await follower.AppendAsync(1, 3, 1, 3, MemberListEntry([.. initialMembers, CreateNewMember(4), CreateNewMember(5)]));

        follower.Node.Raft.Engine.Members.Should().HaveCount(4);
        applyStall.Release();
        _ = await follower.AppendAsync(1, 4, 1, 4);
        await TestWait.UntilAsync(() => follower.Node.Raft.Engine.Members.Count == 5);
    }

    private static PeerIdentity CreateNewMember(int nodeId) => new((ulong)nodeId, Guid.NewGuid(), PeerAddress.Parse($"localhost:{nodeId}"));

    private static LogEntry MemberListEntry(ImmutableArray<PeerIdentity> members) => new()
    {
        Term = 1,
        Data = ByteString.CopyFrom(new MemberConfiguration(members).Bytes.Span),
        IsConfiguration = true,
    };
}
