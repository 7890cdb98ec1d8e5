using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Transfers leadership to another node (Ongaro, Consensus: Bridging Theory and Practice, section 3.10). DotNext does
/// not choose a successor when a leader resigns, so the same node could be elected again. To prevent that, this class
/// waits until a follower has every entry. It then keeps this node out of elections, asks the follower to start an
/// election, and votes for that follower at once.
/// </summary>
internal sealed class LeadershipTransfer(RaftEngine engine, LocalPeer local, ElectionControl elections, EntryGate entryGate, ILogger logger)
{
    // It may take several elections to get a new leader. Each is started by the successor or by a follower's timer.
    private const int MaxElectionTimeoutsToWait = 4;

    private const ulong AnyNode = 0;
    private const ulong NoSuccessor = 0;

    private readonly Lock sync = new();

    // The latest transfer, which may have finished. JoinOrStart replaces it under the lock.
    private Task<bool>? currentTransfer;

    private bool IsLeader => !engine.LeadershipToken.IsCancellationRequested;

    /// <summary>
    /// Transfers leadership and waits until another node is the leader. Entries in flight finish first, and new entries
    /// are held back. Returns false if this node is not the leader or is the only member, if no leader is elected in
    /// time, or on cancellation. Once this node has given up leadership, it stays out of elections.
    /// </summary>
    public Task<bool> TransferBeforeShutdownAsync(CancellationToken cancellationToken) =>
        RunOrJoinTransferAsync(() => HandOverAsync(AnyNode, cancellationToken), cancellationToken);

    /// <summary>Transfers leadership. This node continues as a follower and may be elected again later.</summary>
    public Task<bool> TransferAsync(CancellationToken cancellationToken) => TransferAsync(AnyNode, cancellationToken);

    /// <summary>Transfers leadership to a given node, or to any node for 0. Another node may still win the election.</summary>
    public Task<bool> TransferAsync(ulong targetId, CancellationToken cancellationToken) =>
        RunOrJoinTransferAsync(() => HandOverThenResumeElectionsAsync(targetId, cancellationToken), cancellationToken);

    /// <summary>
    /// Returns the id of a node that could take over now. Returns 0 if this node is not the leader, or if no up-to-date
    /// follower answers within an election timeout. A target other than 0 is the only candidate.
    /// </summary>
    public async Task<ulong> FindSuccessorIdAsync(ulong targetId, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(engine.ElectionTimeout);
        try
        {
            if (!IsLeader)
            {
                return NoSuccessor;
            }

            var successor = await WaitForSuccessorAsync(targetId, timeout.Token);
            return successor?.Identity.NodeId ?? NoSuccessor;
        }
        catch (Exception e) when (e is OperationCanceledException or NotLeaderException or QuorumUnreachableException)
        {
            return NoSuccessor;
        }
    }

    // Run one transfer at a time. Otherwise the first transfer to finish would allow new entries and
    // elections again while the second is still running.
    private async Task<bool> RunOrJoinTransferAsync(Func<Task<bool>> transfer, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                var (transferTask, isStartedByCaller) = JoinOrStart(transfer);
                if (isStartedByCaller)
                {
                    return await transferTask; // Our own transfer already observes the token.
                }

                var hasOtherTransferSucceeded = await transferTask.WaitAsync(cancellationToken);
                if (hasOtherTransferSucceeded)
                {
                    return true;
                }

                // The other transfer failed, for example because its caller cancelled it, so try again.
            }
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private (Task<bool> Transfer, bool IsStartedByCaller) JoinOrStart(Func<Task<bool>> transfer)
    {
        lock (sync)
        {
            if (currentTransfer is { IsCompleted: false })
            {
                return (currentTransfer, IsStartedByCaller: false);
            }

            currentTransfer = Task.Run(transfer, CancellationToken.None);
            return (currentTransfer, IsStartedByCaller: true);
        }
    }

    private async Task<bool> HandOverThenResumeElectionsAsync(ulong targetId, CancellationToken cancellationToken)
    {
        // Only a leader's handover suspends elections, so on any other node there is nothing to undo.
        if (!IsLeader)
        {
            return false;
        }

        try
        {
            return await HandOverAsync(targetId, cancellationToken);
        }
        finally
        {
            await elections.ResumeElectionsAsync(engine.Lifetime);
        }
    }

    // Once this node has resigned, it stays out of elections, even if the handover then fails.
    private async Task<bool> HandOverAsync(ulong targetId, CancellationToken cancellationToken)
    {
        try
        {
            if (!IsLeader)
            {
                return false;
            }

            // Do not hold back entries unless another node can take over.
            if (await WaitForSuccessorAsync(targetId, cancellationToken) is null)
            {
                return false;
            }

            // Writes wait from here until the handover ends, so the next two steps share one election timeout.
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(engine.ElectionTimeout);

            // Hold back new entries, and let those in flight finish.
            await entryGate.CloseAsync().WaitAsync(timeout.Token);

            // Search again, because the successor must also have the entries that were still in flight.
            var successor = await WaitForSuccessorAsync(targetId, timeout.Token);
            if (successor is null)
            {
                return false;
            }

            return await ResignAndWaitForNewLeaderAsync(successor, cancellationToken);
        }
        catch (Exception e) when (e is OperationCanceledException or NotLeaderException or QuorumUnreachableException or TimeoutException)
        {
            return false;
        }
        finally
        {
            entryGate.Open();
        }
    }

    // Returns false if this node is no longer the leader. Throws TimeoutException if no leader is elected in time.
    private async Task<bool> ResignAndWaitForNewLeaderAsync(PeerMember successor, CancellationToken cancellationToken)
    {
        var term = engine.LeadershipTerm;
        if (!await engine.GiveUpLeadershipAsync(cancellationToken))
        {
            return false;
        }

        await elections.SuspendElectionsAsync(cancellationToken);
        ConsensusLog.HandedOver(logger, local.Identity.NodeId, successor.Identity.NodeId);
        var maxWait = engine.ElectionTimeout * MaxElectionTimeoutsToWait;
        using (elections.AllowImmediateVoting())
        {
            await RequestElectionAsync(successor, term, cancellationToken);

            // Limit the wait, because it might never end. If the successor has died, this node may be the only one with
            // every entry. Then no other node can be elected, and this node stays out of elections while it waits.
            _ = await engine.WaitForLeaderAsync(maxWait, cancellationToken);
        }

        return true;
    }

    // If the request fails or the successor loses, the followers' timers start a normal election.
    private async Task RequestElectionAsync(PeerMember successor, long term, CancellationToken cancellationToken)
    {
        try
        {
            var hasStartedElection = await successor.Channel!.StandForElectionAsync(term, cancellationToken);
            if (!hasStartedElection)
            {
                ConsensusLog.SuccessorDoesNotStand(
                    logger, successor.Identity.NodeId, "it is excluded from elections or is in another term");
            }
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ConsensusLog.SuccessorDoesNotStand(
                logger, successor.Identity.NodeId, ConnectionErrors.GetPlainDetail(failure));
        }
    }

    // Repeats replication rounds until a wanted follower is up to date. Returns null only if there is no other member.
    // Cancellation or the loss of leadership ends the search with an exception.
    private async Task<PeerMember?> WaitForSuccessorAsync(ulong targetId, CancellationToken cancellationToken)
    {
        var startTimestamp = Stopwatch.GetTimestamp();
        while (engine.Members.Any(member => member.IsRemote))
        {
            // Read the last index before the replication round. Under load the log keeps growing, so no follower would
            // ever match an index that is read after the round.
            var lastIndex = engine.AuditTrail.LastEntryIndex;
            await engine.ForceReplicationAsync(cancellationToken);
            foreach (var member in engine.Members)
            {
                var isWanted = targetId == AnyNode || member.Identity.NodeId == targetId;
                if (isWanted && IsUpToDateFollower(member, lastIndex, startTimestamp))
                {
                    return member;
                }
            }
        }

        return null;
    }

    private bool IsUpToDateFollower(PeerMember member, long lastIndex, long searchStartTimestamp)
    {
        // Only this node itself has no replicator.
        if (member.Replicator is not { } replicator)
        {
            return false;
        }

        if (replicator.Sender.GetCommittableIndex(engine.LeadershipTerm) < lastIndex)
        {
            return false;
        }

        // The follower must have answered a request that was sent during this search, because it may have died or lost
        // its disk since an earlier answer.
        return member.LastConfirmedSendTimestamp >= searchStartTimestamp;
    }
}
