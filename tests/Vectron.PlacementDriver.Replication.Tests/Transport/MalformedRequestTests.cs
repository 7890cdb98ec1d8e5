using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>A malformed request changes nothing, and the error names the invalid field.</summary>
public sealed class MalformedRequestTests
{
    public static TheoryData<string, Action<AppendEntriesRequest>> MalformedAppends => new()
    {
        { "term", request => request.Term = 0 },
        { "term", request => request.Term = -1 },
        { "term", request => request.Term = long.MaxValue },
        { "prev_index", request => request.PrevIndex = -1 },
        { "prev_index", request => request.PrevIndex = long.MaxValue },
        { "prev_term", request => request.PrevTerm = 2 },
        { "commit_index", request => request.CommitIndex = -1 },
        { "commit_index", request => request.CommitIndex = long.MaxValue },
        { "sequence", request => request.Sequence = 0 },
        { "entries[0].term", request => request.Entries[0].Term = -1 },
        { "entries[0].term", request => request.Entries[0].Term = 2 },
        { "entries[0].data", request => request.Entries[0].IsConfiguration = true },
    };

    // Each row has a fragment of the expected error (usually a field name), and the change that breaks the header.
    public static TheoryData<string, Action<SnapshotHeader>> MalformedSnapshotHeaders => new()
    {
        { "term", header => header.Term = 0 },
        { "snapshot_index", header => header.SnapshotIndex = 0 },
        { "snapshot_index", header => header.SnapshotIndex = long.MaxValue },
        { "snapshot_term", header => header.SnapshotTerm = -1 },
        { "length", header => header.Length = 0 },
        { "length", header => header.Length = long.MaxValue },
        { "configuration_version", header => header.ConfigurationVersion = -1 },
        { "configuration", header => header.Configuration = ByteString.Empty },
        { "configuration", header => header.Configuration = ByteString.CopyFromUtf8("garbage") },
        { "ends after", header => header.Length++ },
        { "is longer than", header => header.Length-- },
        { "the snapshot has index", header => header.SnapshotIndex++ },
    };

    [Fact]
    public async Task AppendEntries_Malformed_NamesTheFieldAndChangesNothing()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        foreach (var row in MalformedAppends)
        {
            var request = follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1"));
            ((Action<AppendEntriesRequest>)row[1])(request);

            await AssertInvalidAsync(() => follower.SendAsync(request), (string)row[0]);
        }

        follower.Node.Raft.Should().BeEquivalentTo(new { LastIndex = 0L, Term = 0L });
    }

    [Fact]
    public async Task InstallSnapshot_Malformed_NamesTheFieldAndChangesNothing()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var snapshot = follower.CreateSnapshot(5, 1, "a", "1");
        foreach (var row in MalformedSnapshotHeaders)
        {
            var header = follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length);
            ((Action<SnapshotHeader>)row[1])(header);

            await AssertInvalidAsync(() => follower.InstallSnapshotAsync(new InstallSnapshotRequest { Header = header }, CreateSnapshotChunk(snapshot)), (string)row[0]);
        }

        follower.Node.Raft.Should().BeEquivalentTo(new { LastIndex = 0L, Term = 0L, SnapshotIndex = 0L });
    }

    [Fact]
    public async Task InstallSnapshot_WithAMalformedStream_ReportsTheReasonAndChangesNothing()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var snapshot = follower.CreateSnapshot(5, 1, "a", "1");
        var header = new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length) };
        var damagedSnapshot = snapshot.ToArray();
        damagedSnapshot[^1] ^= 1;
        var largeSnapshotHeader = new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(1, 5, 1, PeerChannel.ChunkSize + 1) };

        await AssertInvalidAsync(() => follower.InstallSnapshotAsync(), "must begin with its header");
        await AssertInvalidAsync(() => follower.InstallSnapshotAsync(CreateSnapshotChunk(snapshot)), "must begin with its header");
        await AssertInvalidAsync(() => follower.InstallSnapshotAsync(header, header), "only chunks may follow");
        await AssertInvalidAsync(() => follower.InstallSnapshotAsync(header, CreateSnapshotChunk(damagedSnapshot)), "checksum");
        await AssertInvalidAsync(() => follower.InstallSnapshotAsync(largeSnapshotHeader, CreateSnapshotChunk(new byte[PeerChannel.ChunkSize + 1])), "longer than");
        follower.Node.Raft.Should().BeEquivalentTo(new { LastIndex = 0L, Term = 0L, SnapshotIndex = 0L });
        Directory.EnumerateFiles(Path.Combine(follower.Node.Folder, "snapshots")).Should().BeEmpty();
    }

    [Fact]
    public async Task Vote_Malformed_NamesTheField()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var (receiver, sender) = (cluster.Nodes[0], cluster.Nodes[1]);
        var term = receiver.Raft.Term;

        await AssertInvalidAsync(() => receiver.CreatePeerClient().VoteAsync(new VoteRequest { Term = -1 }, receiver.CreateHeadersFrom(sender)).ResponseAsync, "term");
        await AssertInvalidAsync(() => receiver.CreatePeerClient().VoteAsync(new VoteRequest { Term = 1, LastIndex = -1 }, receiver.CreateHeadersFrom(sender)).ResponseAsync, "last_index");
        await AssertInvalidAsync(() => receiver.CreatePeerClient().PreVoteAsync(new VoteRequest { Term = 1, LastTerm = 2 }, receiver.CreateHeadersFrom(sender)).ResponseAsync, "last_term");
        await AssertInvalidAsync(() => receiver.CreatePeerClient().VoteAsync(new VoteRequest { ConfigurationVersion = -1 }, receiver.CreateHeadersFrom(sender)).ResponseAsync, "configuration_version");
        var malformedRequest = new VoteRequest { Term = 1, ConfigurationVersion = long.MaxValue >> 8, Configuration = ByteString.CopyFromUtf8("{") };
        await AssertInvalidAsync(() => receiver.CreatePeerClient().PreVoteAsync(malformedRequest, receiver.CreateHeadersFrom(sender)).ResponseAsync, "configuration");
        receiver.Raft.Term.Should().Be(term);
    }

    [Theory]
    [InlineData("vectron-cluster", null)]
    [InlineData("vectron-cluster", "seven/")]
    [InlineData("vectron-from", "1")]
    [InlineData("vectron-from", "1/not-a-guid/0")]
    [InlineData("vectron-from", "-1/00000000000000000000000000000000/0")]
    [InlineData("vectron-to", "2/00000000000000000000000000000000/0")]
    public async Task Call_WithMalformedMetadata_FailsWithInvalidArgument(string key, string? value)
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var metadata = PeerMetadata.Write(follower.LeaderCaller);
        metadata.Remove(metadata.Get(key)!);
        if (value is not null)
        {
            metadata.Add(key, value);
        }

        await AssertInvalidAsync(() => follower.Client.AppendEntriesAsync(new AppendEntriesRequest(), metadata).ResponseAsync, "metadata");
    }

    private static async Task AssertInvalidAsync<T>(Func<Task<T>> call, string expectedFragment)
    {
        var status = (await call.Should().ThrowAsync<RpcException>(expectedFragment)).Which.Status;
        status.StatusCode.Should().Be(StatusCode.InvalidArgument, status.Detail);
        status.Detail.Should().Contain(expectedFragment);
    }
}
