using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Detects a leader that accepts no incoming connections while its outgoing connections still work. Raft keeps such a
/// leader, because its heartbeats arrive, but no follower can pass it a read or a write. So each follower calls the
/// leader periodically and reports failures in its status. The leader reads these reports, and transfers leadership if
/// a majority of the members want a new leader.
/// </summary>
internal sealed class UnreachableLeaderMonitor(RaftNode node, RaftTimings timings, TimeProvider time, ILogger logger)
{
    private const int FailuresToReport = 3;

    // The current series of failed calls to the leader, or null. Only CheckLeaderAsync changes it.
    private volatile Outage? outage;

    /// <summary>Why this follower cannot call its leader; empty if it can.</summary>
    public string Problem => ReportedOutage?.Problem ?? "";

    /// <summary>Whether this follower cannot call its leader.</summary>
    public bool HasProblem => ReportedOutage is not null;

    /// <summary>Whether this follower cannot call its leader, but could call enough other nodes to win an election.</summary>
    public bool WantsNewLeader => ReportedOutage is { ReachesMajority: true };

    private Outage? ReportedOutage
    {
        get
        {
            var current = outage;
            if (current is null || current.Failures < FailuresToReport)
            {
                return null;
            }

            var followsSameLeader = current.Term == node.Term && !node.IsLeader;
            return followsSameLeader ? current : null;
        }
    }

    private int Majority => (node.Local.Members.Count / 2) + 1;

    private IEnumerable<PeerMember> Peers => node.Engine.Members.Where(member => member.IsRemote);

    /// <summary>Checks periodically until this node stops.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(timings.ElectionTimeoutMax, time, cancellationToken);
                if (node.IsLeader)
                {
                    await TransferIfMajorityWantsNewLeaderAsync(cancellationToken);
                }
                else
                {
                    await CheckLeaderAsync(cancellationToken);
                }
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                // The node is stopping, or a member was removed during the check.
            }
        }
    }

    private async Task CheckLeaderAsync(CancellationToken cancellationToken)
    {
        var term = node.Term;
        if (node.Leader is not { IsRemote: true } leader)
        {
            outage = null;
            return;
        }

        var (_, failure) = await CallAsync(leader, cancellationToken);
        if (failure is null)
        {
            outage = null;
            return;
        }

        var failures = CountEarlierFailures(term) + 1;

        // A reported outage also says whether this node reaches enough nodes, itself included, to win an election.
        var reachableCount = 1;
        if (failures >= FailuresToReport)
        {
            var otherFollowers = Peers.Where(peer => peer != leader);
            var answers = await CallAllAsync(otherFollowers, cancellationToken);
            reachableCount += answers.Length;
        }

        var cause = MemberSurvey.ExplainFailure(failure);
        var problem = $"this node hears from the leader, node {leader.Identity.NodeId}, "
            + $"but cannot connect to it at {leader.Identity.Address}: {cause}";
        outage = new Outage(term, failures, problem, ReachesMajority: reachableCount >= Majority);

        var isFirstReport = failures == FailuresToReport;
        if (isFirstReport)
        {
            ConsensusLog.LeaderUnreachable(logger, leader.Identity.NodeId, leader.Identity.Address, cause);
        }
    }

    private int CountEarlierFailures(long term)
    {
        var earlier = outage;
        if (earlier is null || earlier.Term != term)
        {
            return 0;
        }

        return earlier.Failures;
    }

    // A minority could not elect a successor, so a transfer for its sake would only interrupt the service.
    private async Task TransferIfMajorityWantsNewLeaderAsync(CancellationToken cancellationToken)
    {
        var answers = await CallAllAsync(Peers, cancellationToken);
        var answersInThisTerm = answers.Where(answer => answer.Term == node.LeadershipTerm);
        var complaintCount = answersInThisTerm.Count(answer => answer.WantsNewLeader);
        if (complaintCount >= Majority)
        {
            ConsensusLog.UnreachableAsLeader(logger, node.Local.Identity.NodeId, node.Local.Identity.Address);
            _ = await node.LeadershipTransfer.TransferAsync(cancellationToken);
        }
    }

    // Returns the answers of the peers that could be called.
    private async Task<DescribeResponse[]> CallAllAsync(
        IEnumerable<PeerMember> peers, CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(peers.Select(peer => CallAsync(peer, cancellationToken)));
        var successes = results.Where(result => result.Answer is not null);
        return [.. successes.Select(result => result.Answer!)];
    }

    // Tests the connection with a Describe call, because that call uses the same connection as reads and writes, and
    // nodes of every release answer it.
    private async Task<(DescribeResponse? Answer, RpcException? Failure)> CallAsync(PeerMember peer, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await peer.Channel!.DescribeAsync(timings.ConnectTimeout, cancellationToken);
            return (answer, Failure: null);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (Answer: null, failure);
        }
    }

    private sealed record Outage(long Term, int Failures, string Problem, bool ReachesMajority);
}
