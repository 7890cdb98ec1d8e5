using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Checks each node's clock, disk, load and certificate, and passes on its notices.</summary>
internal static class MachineCheckers
{
    private const long MinFreeBytes = 1L << 30;

    // If a node's clock is off by more than this and the node becomes leader, it miscalculates worker timeouts and the
    // 20 s route leases.
    private const long MaxClockOffsetMs = 2_000;
    private const double MinFreeFraction = 0.10;

    /// <summary>Reports the clocks that differ from most others. If no majority agrees, it blames no node.</summary>
    public static IEnumerable<HealthFinding> CheckClocks(GetClusterStatusResponse status)
    {
        const string Effect = "this could make the 20 s route leases expire early or late";
        var nodes = status.GetAnsweringMembers().OrderBy(node => node.ClockOffsetMs).ToArray();
        if (nodes.Length == 0)
        {
            yield break;
        }

        // The offsets are relative to the answering node, whose own clock may be the wrong one.
        var median = nodes[nodes.Length / 2];
        var outliers = nodes.Where(node => DoClocksDiffer(node, median)).ToArray();
        var doesMajorityAgree = outliers.Length * 2 < nodes.Length;
        if (!doesMajorityAgree)
        {
            var nodeIds = nodes.Select(node => node.NodeId).Order().ToArray();
            yield return Findings.Error(
                $"the clocks of nodes {string.Join(", ", nodeIds)} differ by up to "
                    + $"{FormatClockOffset(nodes[^1], nodes[0])}; {Effect}",
                "synchronize these machines' clocks, for example with chrony",
                nodeIds);
            yield break;
        }

        foreach (var node in outliers)
        {
            yield return Findings.Error(
                $"the clock of {node.Describe()} is {FormatClockOffset(node, median)} off from the majority's; "
                    + Effect,
                "synchronize that machine's clock, for example with chrony",
                node.NodeId);
        }
    }

    /// <summary>A disk with less free space than this is about to stop its node.</summary>
    /// <param name="totalBytes">The size of the disk; 0 if it is unknown.</param>
    public static long GetMinFreeBytes(long totalBytes) =>
        totalBytes > 0 ? Math.Min(MinFreeBytes, totalBytes / 4) : MinFreeBytes;

    /// <summary>Reports disks that are nearly full.</summary>
    public static IEnumerable<HealthFinding> CheckDiskSpace(GetClusterStatusResponse status)
    {
        foreach (var node in status.GetAnsweringMembers().Where(IsDiskNearlyFull))
        {
            var free = ByteSize.Format(node.DiskFreeBytes);
            var total = ByteSize.Format(node.DiskTotalBytes);
            yield return Findings.Create(
                isError: node.DiskFreeBytes < GetMinFreeBytes(node.DiskTotalBytes),
                $"the disk of {node.Describe()} has {free} of {total} free; the node will stop if the disk fills up",
                "free up space, or move the node's data directory to a larger disk",
                node.NodeId);
        }
    }

    /// <summary>Reports disks with repeated slow writes.</summary>
    public static IEnumerable<HealthFinding> CheckDiskSpeed(GetClusterStatusResponse status)
    {
        foreach (var node in status.GetAnsweringMembers().Where(node => node.SlowDisk.Length > 0))
        {
            AdviceText[] steps = [.. AdviseOnSlowDisk(status, node)];
            var finding = Findings.Warning(
                $"the disk of {node.Describe()} is slow: {node.SlowDisk}", AdviceText.Join(". ", steps), node.NodeId);

            // The nodes cannot see a change of the proxies, so that step alone would hide the cure for good.
            finding.NextStep = node.NodeId == status.LeaderNodeId ? steps[0].Text : "";
            yield return finding;
        }
    }

    /// <summary>Reports nodes that lack processor time or memory.</summary>
    public static IEnumerable<HealthFinding> CheckLoad(GetClusterStatusResponse status)
    {
        foreach (var node in status.GetMembers().Where(node => node.Overload is not null))
        {
            var (resource, advice) = node.Overload.LacksMemory
                ? ("memory", "give the node more memory, or raise the limit of its container or its heap")
                : ("processor time", "slow down a caller that stands out, give the node more or faster cores, "
                    + "raise its container's CPU limit, or move other programs off its machine");
            yield return Findings.Warning(
                $"{node.Describe()} is overloaded, and lacks {resource}: {node.Overload.Measurements}",
                advice,
                node.NodeId);
        }
    }

    /// <summary>Reports certificates that lack their node's advertised host.</summary>
    /// <remarks>This is only a warning, because all clients may dial the node by another name.</remarks>
    public static IEnumerable<HealthFinding> CheckCertificateHosts(GetClusterStatusResponse status)
    {
        foreach (var node in status.GetAnsweringMembers().Where(node => node.HostMissingFromCertificate.Length > 0))
        {
            var host = node.HostMissingFromCertificate;
            yield return Findings.Warning(
                $"the certificate of {node.Describe()} lacks its advertised host {host}, "
                    + "so clients and proxies that expect this name reject the node",
                $"give the node a certificate that also names {host}, or correct its -advertise-grpc-addr",
                node.NodeId);
        }
    }

    /// <summary>Reports certificates that have expired or will expire soon.</summary>
    public static IEnumerable<HealthFinding> CheckCertificates(GetClusterStatusResponse status)
    {
        var nodesWithCertificate = status.GetAnsweringMembers().Where(node => node.CertificateEndUnixMs != 0);
        return nodesWithCertificate.SelectMany(node => CertificateExpiry.Check(
            subject: CertificateExpiry.DescribeSubject($"the certificate of {node.Describe()}", node.ExpiringAuthority),
            expiryUnixMs: node.CertificateEndUnixMs,
            nowUnixMs: status.ClockUnixMs,
            consequence: "clients and other nodes reject this node",
            advice: node.ExpiringAuthority.Length > 0
                ? CertificateExpiry.AuthorityAdvice
                : CertificateExpiry.NodeAdvice,
            node.NodeId));
    }

    /// <summary>Reports the problems that the nodes noticed by themselves.</summary>
    public static IEnumerable<HealthFinding> CheckNotices(GetClusterStatusResponse status)
    {
        foreach (var node in status.GetAnsweringMembers())
        {
            foreach (var notice in node.Notices)
            {
                yield return Findings.Error(notice, $"see the log of {node.Describe()}", node.NodeId);
            }
        }
    }

    // The steps that help at once come first. They need another node with a fast disk.
    private static IEnumerable<AdviceText> AdviseOnSlowDisk(GetClusterStatusResponse status, NodeStatus node)
    {
        const string Cure = "the node's data directory to a faster disk, "
            + "or raise -election-timeout-min and -election-timeout-max on all nodes";
        var serving = status.GetMembers().Where(member => member.IsServing()).OrderBy(each => each.NodeId).ToArray();
        var fastNode = serving.FirstOrDefault(member => member.SlowDisk.Length == 0 && member.Overload is null);
        var leads = node.NodeId == status.LeaderNodeId;
        var isFirstInProxies = node == serving.FirstOrDefault();
        if (fastNode is null || !(leads || isFirstInProxies))
        {
            return [$"move {Cure}"];
        }

        List<AdviceText> steps = [];
        if (leads)
        {
            var transfer = ShellCommand.Of("leader transfer", fastNode.NodeId);
            steps.Add("it leads, so it delays every write: run " + transfer + " now");
        }

        if (isFirstInProxies)
        {
            steps.Add($"{(leads ? "The" : "the")} proxies prefer this node, so it delays every client: "
                + "move its lines to the end of each list of servers in their files, and reload them");
        }

        return [.. steps, $"Then move {Cure}"];
    }

    // An offset cannot be measured more precisely than the round trip.
    private static bool DoClocksDiffer(NodeStatus first, NodeStatus second)
    {
        var roundTripMs = Math.Max(first.RoundTripUs, second.RoundTripUs) / 1000;
        var toleranceMs = Math.Max(MaxClockOffsetMs, roundTripMs);
        return Math.Abs(first.ClockOffsetMs - second.ClockOffsetMs) > toleranceMs;
    }

    private static string FormatClockOffset(NodeStatus node, NodeStatus reference) =>
        string.Create(CultureInfo.InvariantCulture, $"{(node.ClockOffsetMs - reference.ClockOffsetMs) / 1000.0:0.0} s");

    private static bool IsDiskNearlyFull(NodeStatus node)
    {
        var isSizeKnown = node.DiskTotalBytes > 0;
        var wantedFreeBytes = Math.Max(GetMinFreeBytes(node.DiskTotalBytes), node.DiskTotalBytes * MinFreeFraction);
        return isSizeKnown && node.DiskFreeBytes < wantedFreeBytes;
    }
}
