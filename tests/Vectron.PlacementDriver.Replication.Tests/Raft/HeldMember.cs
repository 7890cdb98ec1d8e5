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

/// <summary>A fake member whose requests the test answers one by one.</summary>
internal sealed class HeldMember : IElector, IPeerCalls
{
    private readonly List<(AppendEntriesRequest Request, TaskCompletionSource<AppendEntriesResponse> Answer)> calls = [];
    private long sequence;
    private int answeredCount;

    public HeldMember(ulong node, IRaftEngine engine, TimeProvider time)
    {
        NodeId = node;
        Sender = new AppendSender(
            new PeerIdentity(node, Guid.Empty, PeerAddress.Parse($"node-{node}:1")), this, new TracedEntries(), () => ++sequence);
        Replicator = new FollowerReplicator(Sender, engine, time, NullLogger.Instance);
    }

    public ulong NodeId { get; }

    public bool IsRemote => true;

    public FollowerReplicator? Replicator { get; }

    public AppendSender Sender { get; }

    /// <summary>The requests so far, each formatted as "prevIndex/prevTerm: entries".</summary>
    public IEnumerable<string> Requests => calls.Select(each => Describe(each.Request));

    public Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<AppendEntriesResponse>();
        calls.Add((request, answer));
        return answer.Task;
    }

    /// <summary>Sends entries like one of DotNext's rounds, and waits for the answer.</summary>
    public Task<Result<ReplicationStatus>> RoundAsync(long term, long prevIndex, long prevTerm, params (long Term, string Text)[] entries) =>
        Sender.SendAsync<BinaryLogEntry, BinaryLogEntry[]>(
            term, [.. entries.Select(each => new BinaryLogEntry { Term = each.Term, Content = Encoding.UTF8.GetBytes(each.Text) })],
            prevIndex, prevTerm, commitIndex: 0, CancellationToken.None);

    /// <summary>Answers the oldest unanswered request.</summary>
    public void Answer(AppendOutcome outcome = AppendOutcome.ReplicatedWithLeaderTerm) =>
        calls[answeredCount].Answer.SetResult(new AppendEntriesResponse { Outcome = outcome, Term = calls[answeredCount++].Request.Term });

    public void Fail() => calls[answeredCount++].Answer.SetException(new RpcException(new Status(StatusCode.Unavailable, "gone")));

    public Task<long?> AskTermAsync() => throw new NotSupportedException();

    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => throw new NotSupportedException();

    private static string Describe(AppendEntriesRequest request) =>
        $"{request.PrevIndex}/{request.PrevTerm}: {string.Join(' ', request.Entries.Select(entry => $"{entry.Data.ToStringUtf8()}/{entry.Term}"))}".TrimEnd();
}
