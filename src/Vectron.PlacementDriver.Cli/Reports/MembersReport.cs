using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists the nodes of the placement driver.</summary>
internal sealed record MembersReport(ulong LeaderNodeId, ImmutableArray<MembersReport.NodeRow> Nodes) : Report
{
    // Only public properties are part of the JSON output, which always lists former members.
    private bool ShowsFormerMembers { get; init; }

    /// <summary>Creates the report from a response.</summary>
    public static MembersReport Of(GetClusterStatusResponse status, bool showsFormerMembers = false) =>
        new(status.LeaderNodeId, [.. status.Nodes.Select(node => CreateRow(node, status))])
        {
            ShowsFormerMembers = showsFormerMembers,
        };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        // A "#" right-aligns its column. The last column has no heading, and shows the node's problem.
        var table = new TextTable(
            "node#", "clients", "nodes", "role", "term#", "index#", "lag#", "clock#", "disk free#", "version",
            "level#", "");
        foreach (var row in Nodes.Where(row => row.Member || ShowsFormerMembers))
        {
            table.AddTextRow(FormatCells(row));
        }

        Display.WriteTable(console, table);
    }

    private static NodeRow CreateRow(NodeStatus node, GetClusterStatusResponse status)
    {
        // The status has a Problem only if the node did not respond. A row's Problem also says why it does not serve.
        var hasResponded = node.Problem.Length == 0;
        var problem = hasResponded ? node.WaitingFor : node.Problem;
        long? IfKnown(long figure) => hasResponded ? figure : null;

        var hasCertificate = node.CertificateEndUnixMs != 0;
        DateTimeOffset? certificateEnd =
            hasCertificate ? DateTimeOffset.FromUnixTimeMilliseconds(node.CertificateEndUnixMs) : null;

        var isLevelKnown = node.MaxFeatureLevel != 0;
        uint? maxFeatureLevel = isLevelKnown ? node.MaxFeatureLevel : null;
        return new NodeRow(
            node.NodeId,
            node.GrpcAddress,
            node.RaftAddress,
            node.Incarnation,
            node.Member,
            problem,
            node.Role,
            IfKnown(node.Term),
            IfKnown(node.AppliedIndex),
            hasResponded ? status.GetLag(node) : null,
            IfKnown(node.SnapshotIndex),
            IfKnown(node.ClockOffsetMs),
            IfKnown(node.DiskFreeBytes),
            IfKnown(node.DiskTotalBytes),
            certificateEnd,
            node.Version,
            maxFeatureLevel);
    }

    private static string[] FormatCells(NodeRow row)
    {
        const string Unknown = "-";

        // The lag is null only if the node did not respond. Its other figures are then unknown too.
        var hasResponded = row.Lag is not null;
        return
        [
            Display.Format(row.NodeId),
            row.GrpcAddress,
            row.RaftAddress,
            hasResponded ? row.Role : Unknown,
            row.Term is { } term ? Display.Format(term) : Unknown,
            row.Index is { } index ? Display.Format(index) : Unknown,
            row.Lag is { } lag ? Display.Format(lag) : Unknown,
            row.ClockOffsetMs is { } offsetMs ? $"{offsetMs} ms" : Unknown,
            row.DiskFreeBytes is { } bytes ? Display.FormatBytes(bytes) : Unknown,
            row.Version,
            hasResponded && row.MaxFeatureLevel is { } level ? Display.Format(level) : Unknown,
            row.Problem,
        ];
    }

    /// <summary>The status of one driver node. Its figures are null if it did not respond.</summary>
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
    /// <param name="MaxFeatureLevel">The highest level that the node supports; null if it did not respond.</param>
    internal sealed record NodeRow(
        ulong NodeId,
        string GrpcAddress,
        string RaftAddress,
        string Incarnation,
        bool Member,
        string Problem,
        string Role,
        long? Term,
        long? Index,
        long? Lag,
        long? SnapshotIndex,
        long? ClockOffsetMs,
        long? DiskFreeBytes,
        long? DiskTotalBytes,
        DateTimeOffset? CertificateEnd,
        string Version,
        uint? MaxFeatureLevel);
}
