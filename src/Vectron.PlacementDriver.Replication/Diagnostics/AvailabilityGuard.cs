using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// Fails reads and writes at once while this node cannot serve them, because a worker that is starting has only 5 s to
/// try all nodes. The only exception is an election in progress, which is worth waiting for.
/// </summary>
internal sealed class AvailabilityGuard(
    StatusReporter status, LeaderMonitor leaderMonitor, UnreachableLeaderMonitor unreachableLeader,
    TimeSpan timeForOneElection)
{
    // Once the node has had no leader for this long, the election is no longer worth waiting for.
    private readonly TimeSpan maxLeaderlessTime =
        timeForOneElection > LeaderWait.MaxDuration ? timeForOneElection : LeaderWait.MaxDuration;

    /// <summary>Call this method before each read and write.</summary>
    /// <exception cref="ReplicationException">This node is unavailable; the message says why.</exception>
    public void ThrowIfUnavailable()
    {
        if (status.NeedsOperatorReason is { Length: > 0 } needsOperatorReason)
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, needsOperatorReason);
        }

        if (status.FirstStartProblem is { Length: > 0 } firstStartProblem)
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, firstStartProblem);
        }

        var isElectionOverdue = leaderMonitor.IsLeaderlessFor(maxLeaderlessTime);
        if (isElectionOverdue || unreachableLeader.HasProblem)
        {
            throw new ReplicationException(ReplicationFailure.Unavailable, status.MessageForFailedCall);
        }
    }
}
