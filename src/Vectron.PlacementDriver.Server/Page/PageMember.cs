using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A node of the cluster, as the page shows it.</summary>
/// <param name="Id">The node's id.</param>
/// <param name="GrpcAddress">The address that clients connect to; empty until the node has announced it.</param>
/// <param name="RaftAddress">The address that the other nodes connect to.</param>
/// <param name="Version">The node's software version.</param>
/// <param name="MaxFeatureLevel">The highest feature level that the node supports; 0 if it does not respond.</param>
/// <param name="Problem">Why the node's status is unknown; empty if the node responds.</param>
/// <param name="Role">The Raft role (leader, follower, candidate or stopped); empty if unknown.</param>
/// <param name="Term">The node's Raft term.</param>
/// <param name="Lag">The number of committed entries that the node has not applied.</param>
/// <param name="WaitingFor">Why the node cannot serve; empty if the node is serving.</param>
/// <param name="DiskFree">Free bytes on the disk of the node's data directory.</param>
/// <param name="DiskTotal">The size of that disk, in bytes.</param>
internal sealed record PageMember(
    ulong Id,
    string GrpcAddress,
    string RaftAddress,
    string Version,
    uint MaxFeatureLevel,
    string Problem,
    string Role,
    long Term,
    long Lag,
    string WaitingFor,
    long DiskFree,
    long DiskTotal)
{
    /// <summary>Describes a member.</summary>
    public static PageMember Of(GetClusterStatusResponse status, NodeStatus node) => new(
        node.NodeId,
        node.GrpcAddress,
        node.RaftAddress,
        node.Version,
        node.MaxFeatureLevel,
        node.Problem,
        node.Role,
        node.Term,
        status.GetLag(node),
        node.WaitingFor,
        node.DiskFreeBytes,
        node.DiskTotalBytes);
}
