using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists the nodes of the placement driver.</summary>
internal sealed record MembersReport(ulong LeaderNodeId, ImmutableArray<MembersReport.NodeRow> Nodes) : Report
{
    /// <summary>Creates the report from a response.</summary>
    public static MembersReport Of(GetClusterStatusResponse status) =>
        new(status.LeaderNodeId, [.. status.Nodes.Select(node => new NodeRow(
            node.NodeId,
            node.GrpcAddress,
            node.RaftAddress,
            node.Incarnation,
            node.Member,
            node.Problem.Length > 0 ? node.Problem : node.WaitingFor,
            node.Role,
            node.Term,
            node.AppliedIndex,
            node.Problem.Length > 0 ? null : status.GetLag(node),
            node.SnapshotIndex,
            node.ClockOffsetMs,
            node.DiskFreeBytes,
            node.DiskTotalBytes,
            node.CertificateEndUnixMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(node.CertificateEndUnixMs),
            node.Version,
            node.MaxFeatureLevel == 0 ? null : node.MaxFeatureLevel))]);

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = Display.CreateTable("node#", "clients", "nodes", "role", "term#", "index#", "lag#", "clock#", "disk free#", "version", "level#", "");
        foreach (var node in Nodes)
        {
            // Only a node that did not respond has no lag.
            if (node.Lag is not { } lag)
            {
                table.AddTextRow(Display.Format(node.NodeId), node.GrpcAddress, node.RaftAddress, "-", "-", "-", "-", "-", "-", node.Version, "-", node.Problem);
                continue;
            }

            table.AddTextRow(
                Display.Format(node.NodeId), node.GrpcAddress, node.RaftAddress, node.Role, Display.Format(node.Term), Display.Format(node.Index),
                Display.Format(lag), $"{node.ClockOffsetMs} ms", Display.FormatBytes(node.DiskFreeBytes), node.Version,
                node.MaxFeatureLevel is { } level ? Display.Format(level) : "-", node.Problem);
        }

        Display.WriteTable(console, table);
    }

    /// <summary>The status of one driver node.</summary>
    /// <param name="NodeId">The node's id.</param>
    /// <param name="GrpcAddress">The address that clients call.</param>
    /// <param name="RaftAddress">The address that the other nodes call.</param>
    /// <param name="Incarnation">The random id of the node's data directory.</param>
    /// <param name="Member">Whether the node counts as a member of the cluster.</param>
    /// <param name="Problem">Why the node is not responding or not serving; empty if it is serving.</param>
    /// <param name="Role">The node's Raft role.</param>
    /// <param name="Term">The node's Raft term.</param>
    /// <param name="Index">The index of the last log entry that the node applied.</param>
    /// <param name="Lag">
    /// The number of committed entries that the node has not applied yet; null if the node did not respond.
    /// </param>
    /// <param name="SnapshotIndex">The log index of the node's latest snapshot.</param>
    /// <param name="ClockOffsetMs">How far the node's clock is ahead of the reporting node's clock.</param>
    /// <param name="DiskFreeBytes">The free space on the node's disk.</param>
    /// <param name="DiskTotalBytes">The size of the node's disk.</param>
    /// <param name="CertificateEnd">When the node's certificate expires; null if it has none.</param>
    /// <param name="Version">The node's software version.</param>
    /// <param name="MaxFeatureLevel">
    /// The highest feature level that the node supports. Null if the node did not respond, or if the node that sent the
    /// status is too old to report feature levels.
    /// </param>
    internal sealed record NodeRow(
        ulong NodeId,
        string GrpcAddress,
        string RaftAddress,
        string Incarnation,
        bool Member,
        string Problem,
        string Role,
        long Term,
        long Index,
        long? Lag,
        long SnapshotIndex,
        long ClockOffsetMs,
        long DiskFreeBytes,
        long DiskTotalBytes,
        DateTimeOffset? CertificateEnd,
        string Version,
        uint? MaxFeatureLevel);
}
