using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Elects leaders with plain Raft votes, so that proposals and reads are tested across terms. It does not model
/// DotNext's elections; <see cref="Network.RandomFaultTests"/> covers those.
/// </summary>
internal sealed class SimulatedElections
{
    private const double MinTimeoutMs = 500;
    private const double MaxTimeoutMs = 1_000;
    private static readonly TimeSpan VoteDeadline = TimeSpan.FromMilliseconds(MinTimeoutMs / 4);

    private readonly EventLoop loop;
    private readonly SimulatedProcess process;
    private readonly SimulatedRaft raft;
    private readonly SimulatedPeers peers;
    private SimulatedEvent? timeout;

    public SimulatedElections(EventLoop loop, SimulatedProcess process, SimulatedRaft raft, SimulatedPeers peers)
    {
        (this.loop, this.process, this.raft, this.peers) = (loop, process, raft, peers);
        ResetTimer();
    }

    /// <summary>Resets the election timer.</summary>
    public void HeardFromLeader() => ResetTimer();

    /// <summary>Handles a vote request.</summary>
    public (long Term, bool Granted) Vote(ulong candidate, long term, long lastIndex, long lastTerm)
    {
        if (term > raft.Term)
        {
            raft.StepDown(term);
        }

        var granted = term == raft.Term && raft.Disk.VotedFor is var voted && (voted == 0 || voted == candidate) && IsUpToDate(lastIndex, lastTerm);
        if (granted)
        {
            raft.Disk.VotedFor = candidate;
            ResetTimer();
        }

        return (raft.Term, granted);
    }

    private bool IsUpToDate(long lastIndex, long lastTerm)
    {
        var ownLastTerm = raft.TermAt((int)raft.LastIndex);
        return lastTerm > ownLastTerm || (lastTerm == ownLastTerm && lastIndex >= raft.LastIndex);
    }

    private void ResetTimer()
    {
        timeout?.Cancel();
        timeout = loop.Schedule(loop.Between(MinTimeoutMs, MaxTimeoutMs), process, "election", raft.Term, () => loop.Watch(RunElectionAsync()));
    }

    private async Task RunElectionAsync()
    {
        ResetTimer();
        if (raft.IsLeading)
        {
            return;
        }

        raft.StepDown(raft.Term);
        var term = ++raft.Disk.Term;
        raft.Disk.VotedFor = process.NodeId;
        var (lastIndex, lastTerm) = (raft.LastIndex, raft.TermAt((int)raft.LastIndex));
        if (await WinsMajorityAsync(node => node.Raft.Elections.Vote(process.NodeId, term, lastIndex, lastTerm))
            && raft.Term == term && !raft.IsLeading && raft.LeaderId == 0)
        {
            raft.Lead();
        }
    }

    private async Task<bool> WinsMajorityAsync(Func<SimulatedNode, (long Term, bool Granted)> ask)
    {
        var pendingVotes = peers.Senders.Keys.Select(node => AskAsync(node, ask)).ToList();
        var (members, votes) = (pendingVotes.Count + 1, 1);
        while (pendingVotes.Count > 0)
        {
            var answered = await Task.WhenAny(pendingVotes);
            _ = pendingVotes.Remove(answered);
            var (term, granted) = await answered;
            if (term > raft.Term)
            {
                raft.StepDown(term);
                return false;
            }

            votes += granted ? 1 : 0;
            if (votes * 2 > members)
            {
                return true;
            }
        }

        return false;
    }

    private async Task<(long Term, bool Granted)> AskAsync(ulong node, Func<SimulatedNode, (long Term, bool Granted)> ask)
    {
        try
        {
            return await peers.Network.CallAsync(process, node, "vote", VoteDeadline, (other, _) => Task.FromResult(ask(other)), CancellationToken.None);
        }
        catch (RpcException)
        {
            return (0, false);
        }
    }
}
