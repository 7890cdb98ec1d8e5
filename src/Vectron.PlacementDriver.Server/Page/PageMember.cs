using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;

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
/// <param name="LastIndex">The index of the last entry in the node's log.</param>
/// <param name="AppliedIndex">The index of the last log entry applied to the node's state.</param>
/// <param name="WaitingFor">Why the node cannot serve; empty if the node is serving.</param>
/// <param name="DiskFree">Free bytes on the disk of the node's data directory.</param>
/// <param name="DiskTotal">The size of that disk, in bytes.</param>
/// <param name="Notices">The node's recent notices about problems that an operator has to fix.</param>
internal sealed record PageMember(
    ulong Id,
    string GrpcAddress,
    string RaftAddress,
    string Version,
    int MaxFeatureLevel,
    string Problem,
    string Role,
    long Term,
    long LastIndex,
    long AppliedIndex,
    string WaitingFor,
    long DiskFree,
    long DiskTotal,
    ImmutableArray<string> Notices)
{
    /// <summary>Describes a member.</summary>
    public static PageMember Of(MemberReport report, string grpcAddress) => new(
        report.NodeId,
        grpcAddress,
        report.RaftAddress,
        report.Version,
        report.MaxFeatureLevel,
        report.Problem,
        report.Status is { } status ? RoleName.Of(status.Role) : "",
        report.Status?.Term ?? 0,
        report.Status?.LastIndex ?? 0,
        report.Status?.AppliedIndex ?? 0,
        report.Status?.WaitingFor ?? "",
        report.DiskFreeBytes,
        report.DiskTotalBytes,
        report.Notices);
}
