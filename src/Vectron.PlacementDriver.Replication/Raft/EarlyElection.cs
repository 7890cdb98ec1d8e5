using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Spares a follower the election timeout if its leader's process is gone: the leader's append stream has ended, and
/// its port refuses connections. That is only a hint, so only timers change. DESIGN.md says why this is safe.
/// </summary>
internal sealed class EarlyElection(
    RaftEngine engine, ElectionControl elections, AppendGate gate, ReplicationOptions options, TimeProvider time,
    ILogger logger)
{
    // Even the first follower waits for this part of a heartbeat interval, so that its voters see the refusal too.
    private const double FirstTurn = 0.2;

    private readonly PortProbe probe = new(options, time);
    private readonly Channel<LastAppend> endedStreams = Channel.CreateBounded<LastAppend>(
        new BoundedChannelOptions(capacity: 1) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>Reports that an append stream has ended, with the term and sequence of its last request.</summary>
    public void OnStreamEnded(long term, long sequence)
    {
        var lastAppend = new LastAppend(term, sequence);
        if (IsLatest(lastAppend))
        {
            _ = endedStreams.Writer.TryWrite(lastAppend);
        }
    }

    /// <summary>Handles one ended stream at a time, until this node stops.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var lastAppend in endedStreams.Reader.ReadAllAsync(cancellationToken))
        {
            if (!IsLatest(lastAppend) || engine.CurrentLeader is not { IsRemote: true, Identity: var leader })
            {
                continue;
            }

            if (await TryStandAsync(leader, lastAppend, cancellationToken))
            {
                ConsensusLog.StandsEarly(logger, options.NodeId, leader.NodeId, lastAppend.Term, leader.Address);
            }
            else
            {
                ConsensusLog.KeepsTimer(logger, leader.NodeId, options.NodeId);
            }
        }
    }

    private async Task<bool> TryStandAsync(
        PeerIdentity leader, LastAppend lastAppend, CancellationToken cancellationToken)
    {
        if (!await probe.IsRefusedAsync(leader.Address, cancellationToken) || !IsLatest(lastAppend))
        {
            return false;
        }

        elections.ForgetLeaderContact();
        await Task.Delay(GetTimeUntilTurn(leader), time, cancellationToken);
        return await elections.StandEarlyAsync(lastAppend.Term, () => IsLatest(lastAppend), cancellationToken);
    }

    // The followers stand in the order of their ids, so that they do not split the vote.
    private TimeSpan GetTimeUntilTurn(PeerIdentity leader)
    {
        var followersAhead = engine.Members
            .Select(member => member.Identity.NodeId)
            .Count(id => id != leader.NodeId && id < options.NodeId);
        return options.Timings.HeartbeatInterval * (FirstTurn + followersAhead);
    }

    private bool IsLatest(LastAppend append) =>
        engine.AuditTrail.Term == append.Term && !gate.HasRequestAfter(append.Term, append.Sequence);

    private sealed record LastAppend(long Term, long Sequence);
}
