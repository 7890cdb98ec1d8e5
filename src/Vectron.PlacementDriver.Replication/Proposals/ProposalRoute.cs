using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Sends a batch to this node's log if this node is the leader, and otherwise to the known leader. A batch is forwarded
/// only once.
/// </summary>
internal sealed class ProposalRoute(
    IConsensus node, LeaderCommit commit, ProposalForwarder forwarder, Func<string> whyUnavailable)
{
    /// <summary>The reason given to callers that time out waiting for a leader.</summary>
    public string UnavailableReason => whyUnavailable();

    /// <summary>Whether this node leads, so that batches go to its own log.</summary>
    public bool IsLocal => node.IsLeader;

    /// <summary>
    /// Whether there is a leader to send to. If so, a waiting proposal only waits for earlier proposals.
    /// </summary>
    public bool IsLeaderKnown => IsLocal || node.LeaderCalls is not null;

    /// <summary>Makes one attempt; completes the proposals when it succeeds.</summary>
    public async Task<SendResult> SendAsync(IReadOnlyList<PendingProposal> batch, CancellationToken cancellationToken)
    {
        ImmutableArray<Proposal> proposals = [.. batch.Select(static pending => pending.Proposal)];
        var local = IsLocal;
        var began = Stopwatch.GetTimestamp();
        var (result, applied) = local
            ? await commit.CommitAsync(proposals, cancellationToken)
            : await forwarder.ForwardAsync(proposals, cancellationToken);
        if (applied is null)
        {
            return result;
        }

        ReplicationMetrics.BatchTime.Record(
            Stopwatch.GetElapsedTime(began).TotalSeconds, ReplicationMetrics.Tag("path", local ? "local" : "forwarded"));
        for (var i = 0; i < batch.Count; i++)
        {
            batch[i].Complete(new AppliedProposal(applied.Outcomes[i], applied.Index));
        }

        return SendResult.Applied;
    }
}
