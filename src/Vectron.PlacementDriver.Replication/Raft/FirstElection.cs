using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Lets a new cluster elect its first leader without waiting for the election timeout. The member with the lowest id
/// starts an election as soon as all members can vote. The other members keep their ordinary timers.
/// </summary>
internal sealed class FirstElection(RaftNode node, ElectionControl elections, TimeProvider time, ILogger logger)
{
    private bool IsNewCluster => node.Term == 0;

    /// <summary>
    /// Starts the election if the cluster is new and this node has the lowest id. Call this method after this node has
    /// got a member list.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var nodeId = node.Local.Identity.NodeId;
        if (!IsNewCluster)
        {
            return;
        }

        var hasLowestId = node.Local.Members.SortedMembers.All(member => nodeId <= member.NodeId);
        if (!hasLowestId)
        {
            return;
        }

        await node.Engine.SyncMembersAsync();
        var voters = node.Engine.Members.Where(member => member.IsRemote);
        await Task.WhenAll(voters.Select(voter => WaitForVoterAsync(voter, cancellationToken)));
        if (await elections.StandEarlyAsync(term: 0, isStillLeaderless: () => IsNewCluster, cancellationToken))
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

        // Open the connection now, because the timeout of a pre-vote is too short for connecting.
        await voter.Channel!.PrepareForElectionAsync().WaitAsync(cancellationToken);
    }

    // A new node refuses to vote until it has built its member list (see FirstStart).
    private async Task<bool> HasMemberListAsync(PeerMember voter, CancellationToken cancellationToken)
    {
        try
        {
            // The voter ignores isEmpty, so false will do even though this node is new.
            var response = await node.HelloClient.SendHelloAsync(
                voter.Identity.NodeId, voter.Identity.Address, isEmpty: false, cancellationToken);

            // The response has one incarnation for each member in the voter's list.
            return response.KnownIncarnations.Count > 0;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
