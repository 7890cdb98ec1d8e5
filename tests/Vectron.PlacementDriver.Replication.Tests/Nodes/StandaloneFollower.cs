using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>Runs only the second node of a three-node cluster. The test acts as its leader.</summary>
internal sealed class StandaloneFollower : IAsyncDisposable
{
    // A ping that a busy machine answers late would close the test's connection.
    private readonly TestCluster cluster = new(
        3, options => options with { Timings = options.Timings with { KeepAlivePingInterval = TestWait.Timeout } });

    private readonly Guid leaderIncarnation = Guid.NewGuid();
    private long sequence;

    public TestNode Node => cluster.Nodes[1];

    public PeerService.PeerServiceClient Client { get; private set; } = null!;

    public PeerCaller LeaderCaller => new(7, string.Empty, 1, leaderIncarnation, 1, 2, Node.Raft.Local.Identity.Incarnation);

    public static async Task<StandaloneFollower> StartAsync(Action<TestNode>? configure = null)
    {
        var follower = new StandaloneFollower();
        configure?.Invoke(follower.Node);
        await follower.Node.StartAsync();
        follower.Client = follower.Node.CreatePeerClient();
        return follower;
    }

    public static LogEntry CreateEntry(long term, string text) => new() { Term = term, Data = ByteString.CopyFromUtf8(text) };

    /// <summary>Builds the leader's next append request.</summary>
    public AppendEntriesRequest CreateAppendRequest(long term, long prevIndex, long prevTerm, long commitIndex, params LogEntry[] entries) => new()
    {
        Term = term,
        PrevIndex = prevIndex,
        PrevTerm = prevTerm,
        CommitIndex = commitIndex,
        Sequence = ++sequence,
        Entries = { entries },
    };

    public Task<AppendEntriesResponse> SendAsync(AppendEntriesRequest request) =>
        Client.AppendEntriesAsync(request, PeerMetadata.Write(LeaderCaller)).ResponseAsync.WaitAsync(TestWait.Timeout);

    public Task<AppendEntriesResponse> AppendAsync(long term, long prevIndex, long prevTerm, long commitIndex, params LogEntry[] entries) =>
        SendAsync(CreateAppendRequest(term, prevIndex, prevTerm, commitIndex, entries));

    /// <summary>Builds a valid snapshot file with one key.</summary>
    public byte[] CreateSnapshot(long index, long term, string key, string value)
    {
        var path = Path.Combine(Node.Options.DataDirectory, Guid.NewGuid().ToString("N"));
        var state = new KeyValueState();
        state.Apply(new AppliedEntry(index, term, new(Encoding.UTF8.GetBytes($"{key}={value}")), Context: null));
        SnapshotFile.Write(path, state.Capture(), index, term, new FreeSpaceGuard(Node.Options.DataDirectory));
        return File.ReadAllBytes(path);
    }

    public SnapshotHeader CreateSnapshotHeader(long term, long index, long snapshotTerm, long length) => new()
    {
        Term = term,
        SnapshotIndex = index,
        SnapshotTerm = snapshotTerm,
        Length = length,
        ConfigurationVersion = 1,
        Configuration = ByteString.CopyFrom(EncodeMemberList()),
    };

    /// <summary>Encodes the member list that the leader would send.</summary>
    public byte[] EncodeMemberList()
    {
        var self = Node.Raft.Local.Identity;
        var leader = new PeerIdentity(1, leaderIncarnation, cluster.Nodes[0].Options.Address);
        var third = new PeerIdentity(3, Guid.NewGuid(), cluster.Nodes[2].Options.Address);
        DotNext.IO.IDataTransferObject memberList = new MemberConfiguration([leader, self, third]);
        return memberList.TryGetMemory(out var bytes) ? bytes.ToArray() : [];
    }

    public async Task<InstallSnapshotResponse> InstallSnapshotAsync(params InstallSnapshotRequest[] parts)
    {
        using var call = Client.InstallSnapshot(PeerMetadata.Write(LeaderCaller));
        try
        {
            foreach (var part in parts)
            {
                await call.RequestStream.WriteAsync(part);
            }

            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            // The server may refuse the call before the last part is sent. The response contains the reason.
        }

        return await call.ResponseAsync.WaitAsync(TestWait.Timeout);
    }

    public static InstallSnapshotRequest CreateSnapshotChunk(byte[] bytes) => new() { Chunk = ByteString.CopyFrom(bytes) };

    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
