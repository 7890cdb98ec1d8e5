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
    private static readonly TimeSpan VoteTimeout = TimeSpan.FromMilliseconds(MinTimeoutMs / 4);

    private readonly EventLoop loop;
    private readonly SimulatedProcess process;
    private readonly SimulatedRaft raft;
    private readonly SimulatedPeers peers;
    private SimulatedEvent? electionTimer;

    public SimulatedElections(EventLoop loop, SimulatedProcess process, SimulatedRaft raft, SimulatedPeers peers)
    {
        (this.loop, this.process, this.raft, this.peers) = (loop, process, raft, peers);
        ResetTimer();
    }

    /// <summary>Resets the election timer.</summary>
    public void OnLeaderContact() => ResetTimer();

    /// <summary>Handles a vote request.</summary>
    public (long Term, bool Granted) HandleVoteRequest(ulong candidate, long term, long lastIndex, long lastTerm)
    {
        if (term > raft.Term)
        {
            raft.StepDown(term);
        }

        var granted = term == raft.Term && raft.Disk.VotedFor is var votedFor && (votedFor == 0 || votedFor == candidate) && IsUpToDate(lastIndex, lastTerm);
        if (granted)
        {
            raft.Disk.VotedFor = candidate;
            ResetTimer();
        }

        return (raft.Term, granted);
    }

    private bool IsUpToDate(long lastIndex, long lastTerm)
    {
        var ownLastTerm = raft.GetTermAt((int)raft.LastIndex);
        return lastTerm > ownLastTerm || (lastTerm == ownLastTerm && lastIndex >= raft.LastIndex);
    }

    private void ResetTimer()
    {
        electionTimer?.Cancel();
        electionTimer = loop.Schedule(loop.NextDuration(MinTimeoutMs, MaxTimeoutMs), process, "election", raft.Term, () => loop.RunInBackground(RunElectionAsync()));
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
        var (lastIndex, lastTerm) = (raft.LastIndex, raft.GetTermAt((int)raft.LastIndex));
        if (await TryWinMajorityAsync(node => node.Raft.Elections.HandleVoteRequest(process.NodeId, term, lastIndex, lastTerm))
            && raft.Term == term && !raft.IsLeading && raft.LeaderId == 0)
        {
            raft.BecomeLeader();
        }
    }

    private async Task<bool> TryWinMajorityAsync(Func<SimulatedNode, (long Term, bool Granted)> requestVote)
    {
        var pendingVotes = peers.Senders.Keys.Select(node => RequestVoteAsync(node, requestVote)).ToList();
        var (memberCount, votes) = (pendingVotes.Count + 1, 1);
        while (pendingVotes.Count > 0)
        {
            var completedVote = await Task.WhenAny(pendingVotes);
            _ = pendingVotes.Remove(completedVote);
            var (term, granted) = await completedVote;
            if (term > raft.Term)
            {
                raft.StepDown(term);
                return false;
            }

            votes += granted ? 1 : 0;
            if (votes * 2 > memberCount)
            {
                return true;
            }
        }

        return false;
    }

    private async Task<(long Term, bool Granted)> RequestVoteAsync(ulong node, Func<SimulatedNode, (long Term, bool Granted)> requestVote)
    {
        try
        {
            return await peers.Network.CallAsync(process, node, "vote", VoteTimeout, (other, _) => Task.FromResult(requestVote(other)), CancellationToken.None);
        }
        catch (RpcException)
        {
            return (0, false);
        }
    }
}
