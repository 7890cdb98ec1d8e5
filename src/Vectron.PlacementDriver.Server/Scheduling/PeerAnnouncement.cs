using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Peers;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Publishes this node's addresses through the Raft log whenever they differ from those in the cluster state. Runs on
/// leaders and followers.
/// </summary>
internal sealed class PeerAnnouncement(IReplicationHost replication, PlacementDriverOptions options, NodeIncarnation incarnation)
    : IScheduledTask
{
    private readonly Peer self = new(
        options.NodeId,
        options.GrpcAdvertised.ToString(),
        options.RaftAdvertised.ToString(),
        incarnation.Value,
        ProgramVersion.Text);

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var state = replication.Current;
        var isClusterInitialized = state.Identity is not null;
        if (!isClusterInitialized)
        {
            return null;
        }

        var hasLeader = replication.Status.LeaderNodeId != 0;
        if (!hasLeader)
        {
            return null;
        }

        var isPublished = state.Peers.GetValueOrDefault(self.NodeId) == self;
        return isPublished
            ? null
            : new RegisterPeer(self.NodeId, self.GrpcAddress, self.RaftAddress, self.Incarnation, self.Version);
    }
}
