using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Lets a follower stand for election before its election timeout if the leader's process seems to have ended: the
/// leader's append stream has ended, and its port refuses connections. The leader may still be alive, so this class
/// only shortens timers, and the voting rules stay the same. DESIGN.md says why this is safe.
/// </summary>
internal sealed class EarlyElection(
    RaftEngine engine, ElectionControl elections, AppendGate gate, ReplicationOptions options, TimeProvider time,
    ILogger logger)
{
    // The first follower to stand waits for this fraction of a heartbeat interval. The other followers need that time,
    // because they vote only after the leader's port has refused their connections too.
    private const double FirstTurnInIntervals = 0.2;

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
            if (!IsLatest(lastAppend))
            {
                continue;
            }

            var leaderMember = engine.LeaderAtCurrentAddress;
            if (leaderMember is not { IsRemote: true })
            {
                continue;
            }

            var leader = leaderMember.Identity;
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
        if (!await probe.IsRefusedAsync(leader.Address, cancellationToken))
        {
            return false;
        }

        // A leader may have sent another request during the probe.
        if (!IsLatest(lastAppend))
        {
            return false;
        }

        elections.ForgetLeaderContact();
        await Task.Delay(GetTimeUntilTurn(leader), time, cancellationToken);
        return await elections.StandEarlyAsync(
            lastAppend.Term, isStillLeaderless: () => IsLatest(lastAppend), cancellationToken);
    }

    // The followers stand in the order of their ids, one heartbeat interval apart, so that they do not split the vote.
    private TimeSpan GetTimeUntilTurn(PeerIdentity leader)
    {
        var followersAhead = engine.Members
            .Select(member => member.Identity.NodeId)
            .Count(id => id != leader.NodeId && id < options.NodeId);
        return options.Timings.HeartbeatInterval * (FirstTurnInIntervals + followersAhead);
    }

    // Whether this node has seen no newer term and no further request from a leader since this append.
    private bool IsLatest(LastAppend append) =>
        engine.AuditTrail.Term == append.Term && !gate.HasLaterAppendOrIsInstalling(append.Term, append.Sequence);

    private sealed record LastAppend(long Term, long Sequence);
}
