using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Checks the driver's own nodes.</summary>
internal static class NodeChecks
{
    // If a node's clock is off by more than this and the node becomes leader, it miscalculates worker timeouts and the
    // 20 s route leases.
    private const long MaxClockOffsetMs = 2_000;
    private const double MinFreeFraction = 0.10;
    private const long MinFreeBytes = 1L << 30;
    private const long MaxLagEntries = 10_000;

    /// <summary>Checks the nodes.</summary>
    public static IEnumerable<DoctorFinding> Run(GetClusterStatusResponse status)
    {
        var members = status.Nodes.Where(node => node.Member).ToArray();
        return CheckNodeCount(members).Concat(CheckLeader(status)).Concat(members.SelectMany(node => CheckNode(node, status.ClockUnixMs))).Concat(CheckLag(members))
            .Concat(CheckAddresses(status.Nodes)).Concat(CheckVersions(members)).Concat(CheckFeatureLevel(status.FeatureLevel, status.NewestFeatureLevel, members));
    }

    private static IEnumerable<DoctorFinding> CheckNodeCount(NodeStatus[] members)
    {
        if (members.Length % 2 == 0)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Warning,
                "node-count",
                $"the driver has {members.Length} nodes, an even number, so it tolerates no more failures than it would with one node fewer",
                members.Length == 2 ? "add a third node" : "remove a node, or finish the replacement that is under way");
        }

        var servingCount = members.Count(node => node.Problem.Length == 0 && node.WaitingFor.Length == 0);
        var majority = (members.Length / 2) + 1;
        if (members.Length > 1 && servingCount == majority)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "node-redundancy",
                $"{servingCount} of {members.Length} nodes are serving: one more failure would stop the driver",
                "restart the nodes that are down; see 'vectron-pd members'");
        }

        if (members.Length == 1)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Warning, "node-redundancy", "the driver is a single node and cannot tolerate a failure", "run three nodes for production");
        }
    }

    private static IEnumerable<DoctorFinding> CheckLeader(GetClusterStatusResponse status)
    {
        if (status.LeaderNodeId == 0)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error, "leader", "there is no leader, so writes and linearizable reads fail",
                "check that a majority of the nodes are running and can reach each other; their logs say what they are waiting for");
        }
    }

    private static IEnumerable<DoctorFinding> CheckNode(NodeStatus node, long nowUnixMs)
    {
        var name = $"node {node.NodeId} at {node.RaftAddress}";
        if (node.Problem.Length > 0)
        {
            yield return GetProblemKind(node) switch
            {
                NodeProblem.OtherDirectory => new DoctorFinding(
                    DoctorSeverity.Error, "node-directory", $"{name}: {node.Problem}", "mount the old data directory again, or readmit the node as the message describes"),
                NodeProblem.Certificate => new DoctorFinding(
                    DoctorSeverity.Error, "certificate", $"{name}: {node.Problem}", CertificateChecks.NodeRemedy),
                _ => new DoctorFinding(
                    DoctorSeverity.Error, "node-down", $"{name}: {node.Problem}", "start it, and check that the other nodes can reach this address"),
            };
            yield break;
        }

        if (node.WaitingFor.Length > 0)
        {
            yield return new DoctorFinding(DoctorSeverity.Error, "node-waiting", $"{name}: {node.WaitingFor}", "see its log");
        }

        if (Math.Abs(node.ClockOffsetMs) > Math.Max(MaxClockOffsetMs, node.RoundTripUs / 1000))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "clock",
                string.Create(CultureInfo.InvariantCulture, $"the clock of {name} is {node.ClockOffsetMs / 1000.0:0.0} s off from the clock of the node that answered; this could make the 20 s route leases expire early or late"),
                "synchronize the machines' clocks, for example with chrony");
        }

        if (node.DiskTotalBytes > 0 && node.DiskFreeBytes < Math.Max(MinFreeBytes, node.DiskTotalBytes * MinFreeFraction))
        {
            yield return new DoctorFinding(
                node.DiskFreeBytes < MinFreeBytes ? DoctorSeverity.Error : DoctorSeverity.Warning,
                "disk",
                $"the disk of {name} has {Output.Display.FormatBytes(node.DiskFreeBytes)} of {Output.Display.FormatBytes(node.DiskTotalBytes)} free; the node will stop if the disk fills up",
                "free up space, or move the node's data directory to a larger disk");
        }

        if (node.SlowDisk.Length > 0)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Warning,
                "disk-slow",
                $"the disk of {name} is slow: {node.SlowDisk}",
                "move the node's data directory to a faster disk, or raise -election-timeout-min and -election-timeout-max on all nodes");
        }

        foreach (var notice in node.Notices)
        {
            yield return new DoctorFinding(DoctorSeverity.Error, "noticed", notice, $"see the log of {name}");
        }

        if (CertificateChecks.CheckNodeCertificate(name, node.CertificateEndUnixMs, nowUnixMs) is { } expiryFinding)
        {
            yield return expiryFinding;
        }
    }

    // A node that runs the first release does not set ProblemKind, so the kind is inferred from the message.
    private static NodeProblem GetProblemKind(NodeStatus node) =>
        node.ProblemKind != NodeProblem.Unspecified ? node.ProblemKind
        : node.Problem.Contains("data directory", StringComparison.Ordinal) ? NodeProblem.OtherDirectory
        : node.Problem.Contains("certificate", StringComparison.Ordinal) ? NodeProblem.Certificate
        : NodeProblem.Silent;

    private static IEnumerable<DoctorFinding> CheckLag(NodeStatus[] members)
    {
        var commitIndex = members.Select(node => node.CommitIndex).DefaultIfEmpty().Max();
        return members.Where(node => node.Problem.Length == 0 && commitIndex - node.AppliedIndex > MaxLagEntries).Select(node => new DoctorFinding(
            DoctorSeverity.Warning,
            "lag",
            $"node {node.NodeId} is {commitIndex - node.AppliedIndex} log entries behind",
            "check whether its disk or its network is slow"));
    }

    private static IEnumerable<DoctorFinding> CheckAddresses(IReadOnlyCollection<NodeStatus> nodes)
    {
        var hostCount = nodes.Select(node => AddressText.GetNormalizedHost(node.RaftAddress)).Distinct(StringComparer.Ordinal).Count();
        foreach (var node in nodes.Where(node => hostCount > 1 && AddressText.IsLoopback(node.GrpcAddress)))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "advertised",
                $"node {node.NodeId} tells clients to dial {node.GrpcAddress}, but other machines cannot reach a loopback address",
                "set -advertise-grpc-addr to a name that clients can resolve");
        }

        foreach (var (duplicates, address) in AddressText.FindDuplicates(nodes.Where(node => node.GrpcAddress.Length > 0), node => node.GrpcAddress))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Error,
                "advertised",
                $"nodes {string.Join(" and ", duplicates.Select(node => node.NodeId))} advertise the same address {address}",
                "give each node its own -advertise-grpc-addr");
        }
    }

    // Even one node that was not upgraded keeps the whole cluster from using new features.
    private static IEnumerable<DoctorFinding> CheckFeatureLevel(uint level, uint newestLevel, NodeStatus[] members)
    {
        var limitingNodeIds = members.Where(node => node.MaxFeatureLevel <= level).Select(node => node.NodeId).ToArray();
        if (limitingNodeIds.Length > 0 && members.Any(node => node.MaxFeatureLevel > level))
        {
            yield return new DoctorFinding(
                DoctorSeverity.Warning,
                "feature-level",
                $"the cluster stays at feature level {level}: these nodes do not support a higher level or do not answer: {string.Join(", ", limitingNodeIds.Select(id => $"node {id}"))}",
                "upgrade each listed node, or start it without -max-feature-level; until the level rises, you can still downgrade any node");
        }
        else if (newestLevel > level && limitingNodeIds.Length == members.Length && level > 0)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Warning,
                "feature-level",
                $"the cluster stays at feature level {level}, although this version supports level {newestLevel}: every node is limited to the current level",
                "once you no longer need to downgrade, restart all nodes without -max-feature-level (VECTRON_PD_MAX_FEATURE_LEVEL)");
        }
    }

    private static IEnumerable<DoctorFinding> CheckVersions(NodeStatus[] members)
    {
        var versions = members.Where(node => node.Version.Length > 0).GroupBy(node => node.Version).ToArray();
        if (versions.Length > 1)
        {
            yield return new DoctorFinding(
                DoctorSeverity.Warning,
                "version",
                $"the nodes run different versions: {string.Join("; ", versions.Select(group => $"{group.Key} on {string.Join(", ", group.Select(node => $"node {node.NodeId}"))}"))}",
                "finish the upgrade");
        }
    }
}
