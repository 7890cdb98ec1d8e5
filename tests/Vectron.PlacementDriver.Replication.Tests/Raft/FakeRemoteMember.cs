using System.Text;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>A fake follower that holds each append request until the test responds to it or fails it.</summary>
internal sealed class FakeRemoteMember : IVotingMember, IPeerCalls
{
    private readonly List<(AppendEntriesRequest Request, TaskCompletionSource<AppendEntriesResponse> Respond)> calls = [];
    private long sequence;
    private int completedCount;

    public FakeRemoteMember(ulong nodeId, IRaftEngine engine, TimeProvider time)
    {
        NodeId = nodeId;
        Sender = new AppendSender(
            new PeerIdentity(nodeId, Guid.Empty, PeerAddress.Parse($"node-{nodeId}:1")), this, new TracedEntries(), () => ++sequence);
        Replicator = new FollowerReplicator(Sender, engine, time, NullLogger.Instance);
    }

    public ulong NodeId { get; }

    public bool IsRemote => true;

    public FollowerReplicator? Replicator { get; }

    public AppendSender Sender { get; }

    /// <summary>The requests so far, each formatted as "prevIndex/prevTerm: text/term text/term ...".</summary>
    public IEnumerable<string> Requests => calls.Select(item => FormatRequest(item.Request));

    public Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        var response = new TaskCompletionSource<AppendEntriesResponse>();
        calls.Add((request, response));
        return response.Task;
    }

    /// <summary>Sends entries as a DotNext replication round does, and waits for the response.</summary>
    public Task<Result<ReplicationStatus>> RunReplicationRoundAsync(long term, long prevIndex, long prevTerm, params (long Term, string Text)[] entries) =>
        Sender.SendAsync<BinaryLogEntry, BinaryLogEntry[]>(
            term, [.. entries.Select(item => new BinaryLogEntry { Term = item.Term, Content = Encoding.UTF8.GetBytes(item.Text) })],
            prevIndex, prevTerm, commitIndex: 0, CancellationToken.None);

    /// <summary>Responds to the oldest pending request.</summary>
    public void Respond(AppendOutcome outcome = AppendOutcome.ReplicatedWithLeaderTerm) =>
        calls[completedCount].Respond.SetResult(new AppendEntriesResponse { Outcome = outcome, Term = calls[completedCount++].Request.Term });

    public void FailOldestRequest() => calls[completedCount++].Respond.SetException(new RpcException(new Status(StatusCode.Unavailable, "dropped by the test")));

    public Task<long?> RequestTermAsync() => throw new NotSupportedException();

    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => throw new NotSupportedException();

    private static string FormatRequest(AppendEntriesRequest request) =>
        $"{request.PrevIndex}/{request.PrevTerm}: {string.Join(' ', request.Entries.Select(entry => $"{entry.Data.ToStringUtf8()}/{entry.Term}"))}".TrimEnd();
}
