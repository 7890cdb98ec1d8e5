using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Spares a new cluster the election timeout: the member with the lowest id stands once all members can vote. The
/// others keep their ordinary timers.
/// </summary>
internal sealed class FirstElection(RaftNode node, ElectionControl elections, TimeProvider time, ILogger logger)
{
    private bool IsNewCluster => node.Term == 0;

    /// <summary>Starts the election if it is this node's task. Call it once this node has a member list.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var nodeId = node.Local.Identity.NodeId;
        if (!IsNewCluster || node.Local.Members.SortedMembers.Any(member => member.NodeId < nodeId))
        {
            return;
        }

        await node.Engine.SyncMembersAsync();
        var voters = node.Engine.Members.Where(member => member.IsRemote);
        await Task.WhenAll(voters.Select(voter => WaitForVoterAsync(voter, cancellationToken)));
        if (await elections.StandEarlyAsync(term: 0, () => IsNewCluster, cancellationToken))
        {
            ConsensusLog.StandsFirst(logger, nodeId);
        }
    }

    private async Task WaitForVoterAsync(PeerMember voter, CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        while (IsNewCluster && !await HasMemberListAsync(voter, cancellationToken))
        {
            await Task.Delay(node.HelloClient.GetRetryDelay(startTimestamp), time, cancellationToken);
        }

        // A pre-vote has too little time to open a connection.
        await voter.Channel!.PrepareForElectionAsync().WaitAsync(cancellationToken);
    }

    // A node refuses to vote until its own first start has built the list.
    private async Task<bool> HasMemberListAsync(PeerMember voter, CancellationToken cancellationToken)
    {
        try
        {
            var response = await node.HelloClient.SendHelloAsync(
                voter.Identity.NodeId, voter.Identity.Address, isEmpty: false, cancellationToken);
            return response.KnownIncarnations.Count > 0;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
