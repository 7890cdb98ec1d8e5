using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// While this node knows of no leader, checks whether it has been removed from the cluster. DotNext does not notify a
/// removed member, and the removal may never reach the member's log. So the node asks the other members whether they
/// have a newer member list that excludes it.
/// </summary>
internal sealed class RemovalCheck(RaftEngine engine, LocalPeer local, PeerHelloClient hello, RaftTimings timings, TimeProvider time)
{
    /// <summary>
    /// Checks periodically until the node stops. The checks continue after a removal, because the node may be added
    /// again.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(timings.WaitingLogInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var current = local.Members;
            var isMemberWithoutLeader = local.IsAdmitted && engine.Leader is null;
            if (!isMemberWithoutLeader)
            {
                continue;
            }

            if (await IsExcludedAsync(current, cancellationToken))
            {
                engine.RecordRemoval(current.Version);
            }
        }
    }

    private async Task<bool> IsExcludedAsync(MemberConfiguration members, CancellationToken cancellationToken)
    {
        foreach (var member in members.SortedMembers.Where(member => member.NodeId != local.Identity.NodeId))
        {
            try
            {
                var response = await hello.SendHelloAsync(member.NodeId, member.Address, isEmpty: false, cancellationToken);
                var hasNewerList = BelongsToThisCluster(response) && response.MembersVersion > members.Version;
                if (hasNewerList && !ContainsThisNode(response))
                {
                    return true;
                }
            }
            catch (RpcException)
            {
                // This member does not answer. Try the next one.
            }
        }

        return false;
    }

    private bool BelongsToThisCluster(HelloResponse response) => response.Receiver?.ClusterNumber == local.ClusterNumber;

    private bool ContainsThisNode(HelloResponse response) =>
        response.KnownIncarnations.TryGetValue(local.Identity.NodeId, out var incarnation)
        && incarnation == local.Identity.Incarnation.ToString("N");
}
