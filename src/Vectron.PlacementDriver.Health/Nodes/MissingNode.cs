using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Describes a member that did not report its status. The advice follows from how the call failed.</summary>
internal static class MissingNode
{
    private const string StartAdvice = "start it. If it ended by itself, first fix what its log names, "
        + "such as a full disk";

    /// <summary>Creates the finding.</summary>
    public static HealthFinding Describe(GetClusterStatusResponse status, NodeStatus node)
    {
        var (problem, advice) = node.GetProblemKind() switch
        {
            _ when node.TlsMismatch => (node.Problem, "set -tls-cert, -tls-key and -tls-ca on all nodes or on none"),
            NodeProblem.OtherDirectory => DescribeOtherDirectory(status, node),
            NodeProblem.Certificate => (node.Problem, CertificateExpiry.NodeAdvice),
            _ when MayHaveEndedOnFullDisk(node) => DescribeFullDisk(node),
            _ => (node.Problem, AdviseOnSilence(status, node)),
        };
        var finding = Findings.Error($"{node.Describe()}: {problem}", advice, node.NodeId);
        if (MayHaveEndedOnFullDisk(node))
        {
            finding.Summary.Essential = "free up space, but delete nothing in its data directory";
        }

        return finding;
    }

    private static string AdviseOnSilence(GetClusterStatusResponse status, NodeStatus node) => node.CallFailure switch
    {
        _ when node.Overload is not null => "relieve its overload, which probably makes it answer too late",
        NodeCallFailure.UnknownHost => "check the other nodes' name servers, and its name in DNS or their hosts files; "
            + "the node itself may be running. A container's name resolves only while the container runs",
        NodeCallFailure.ConnectionRefused =>
            $"nothing listens there, so {StartAdvice}. If it runs, check its -raft-addr and the firewall",
        NodeCallFailure.TimedOut or NodeCallFailure.NoRoute =>
            "check its machine, the network, the firewall and the address that its name resolves to. "
            + "If the node runs and can be reached, look for a stalled disk or a frozen process",
        NodeCallFailure.CallerCertificate =>
            $"it runs: check the certificate of node {status.AnsweringNodeId}, "
            + $"and the -tls-ca and the clock of node {node.NodeId}",
        NodeCallFailure.ErrorAnswer => "a program runs at this address: correct what its answer names, and see its log",
        _ => $"if it runs, see its log, and check that the other nodes can reach this address. Otherwise {StartAdvice}",
    };

    private static bool MayHaveEndedOnFullDisk(NodeStatus node) =>
        node is { CallFailure: NodeCallFailure.ConnectionRefused, HasLastDiskFreeBytes: true }
        && node.LastDiskFreeBytes < MachineCheckers.GetMinFreeBytes(node.LastDiskTotalBytes);

    private static (string Problem, string Advice) DescribeFullDisk(NodeStatus node) => (
        $"{node.Problem}. At its last answer, its disk had only {ByteSize.Format(node.LastDiskFreeBytes)} free",
        "a full disk ends a node, so first grow the volume or free up space, and then start it. "
            + "Delete nothing in its data directory");

    private static (string Problem, string Advice) DescribeOtherDirectory(
        GetClusterStatusResponse status, NodeStatus node)
    {
        const string Remount = "mount the old data directory again";
        var hasLeader = status.LeaderNodeId != 0 || status.FindLeader() is not null;
        if (hasLeader)
        {
            return (node.Problem, $"{Remount}, or readmit the node as the message describes");
        }

        // Only a leader can readmit a node, and nodes on other directories cannot help to elect one.
        // The node's own refusal advises a readmission, so it is not quoted.
        const string Problem = "its data directory is not the one that was admitted";
        var members = status.GetMembers();
        var keptCount = members.Count(
            member => member.GetProblemKind() is not (NodeProblem.OtherDirectory or NodeProblem.SecondCluster));
        if (keptCount > members.Length / 2)
        {
            return (Problem, $"{Remount}, or bring the other nodes back: it can rejoin once they have a leader");
        }

        return (Problem, $"{Remount}. If the old directories are gone, no leader can be elected: keep the data of "
            + "the other nodes, and salvage it; see 'A majority is lost for good' in docs/reference/disasters.md");
    }
}
