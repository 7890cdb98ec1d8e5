using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Sends a batch to this node's log if this node is the leader, and otherwise to the known leader. A node that receives
/// a forwarded batch does not forward it again.
/// </summary>
internal sealed class ProposalRouter(
    IConsensus node, BatchCommitter committer, ProposalForwarder forwarder, Func<string> getUnavailableReason)
{
    /// <summary>The reason given to callers that time out waiting for a leader.</summary>
    public string UnavailableReason => getUnavailableReason();

    /// <summary>Whether this node is the leader, in which case batches go to its own log.</summary>
    public bool IsLeader => node.IsLeader;

    /// <summary>
    /// Whether there is a leader to send to. If so, a queued proposal is delayed only by earlier proposals.
    /// </summary>
    public bool IsLeaderKnown => IsLeader || node.LeaderClient is not null;

    /// <summary>Sends the batch once, without retrying. On success, completes its proposals.</summary>
    public async Task<SendResult> SendAsync(IReadOnlyList<PendingProposal> batch, CancellationToken cancellationToken)
    {
        ImmutableArray<Proposal> proposals = [.. batch.Select(static pending => pending.Proposal)];
        var isLeader = IsLeader;
        var startTimestamp = Stopwatch.GetTimestamp();
        var (result, applied) = isLeader
            ? await committer.CommitAsync(proposals, cancellationToken)
            : await forwarder.ForwardAsync(proposals, cancellationToken);
        if (applied is null)
        {
            return result;
        }

        var elapsed = Stopwatch.GetElapsedTime(startTimestamp);
        var path = isLeader ? "local" : "forwarded";
        ReplicationMetrics.BatchTime.Record(elapsed.TotalSeconds, ReplicationMetrics.Tag("path", path));
        for (var i = 0; i < batch.Count; i++)
        {
            batch[i].Complete(new AppliedProposal(applied.Outcomes[i], applied.Index));
        }

        return SendResult.Applied;
    }
}
