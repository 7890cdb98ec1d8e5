using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Checks that the nodes serve, and that the driver would survive the loss of one.</summary>
internal static class AvailabilityCheckers
{
    private const long MaxLagEntries = 1_000;

    /// <summary>Reports that the answering node has no leader.</summary>
    public static IEnumerable<HealthFinding> CheckLeader(GetClusterStatusResponse status)
    {
        var answeringNodeKnowsLeader = status.LeaderNodeId != 0;
        if (answeringNodeKnowsLeader)
        {
            yield break;
        }

        // Another node may still report that it leads.
        var leader = status.FindLeader();
        if (leader is not null && leader.NodeId != status.AnsweringNodeId)
        {
            yield return Findings.Error(
                $"node {status.AnsweringNodeId} does not hear from the leader, node {leader.NodeId}, "
                    + "so its writes and linearizable reads fail",
                "check that the leader can connect to this node's raft address",
                status.AnsweringNodeId);
        }
        else
        {
            yield return Findings.Error(
                "there is no leader, so writes and linearizable reads fail",
                "check that a majority of the nodes are running and can reach each other; "
                    + "their logs say what they are waiting for");
        }
    }

    /// <summary>Reports the members that did not answer for the given reason.</summary>
    public static IEnumerable<HealthFinding> CheckAnswers(GetClusterStatusResponse status, NodeProblem kind)
    {
        foreach (var node in status.GetMembers())
        {
            if (!node.HasAnswered() && node.GetProblemKind() == kind)
            {
                yield return MissingNode.Describe(status, node);
            }
        }
    }

    /// <summary>Reports members that run, but do not serve.</summary>
    public static IEnumerable<HealthFinding> CheckServing(GetClusterStatusResponse status) =>
        status.GetAnsweringMembers()
            .Where(node => !node.IsServing())
            .Select(node => Findings.Error($"{node.Describe()}: {node.WaitingFor}", "see its log", node.NodeId));

    /// <summary>Reports that one more failure would stop the driver.</summary>
    public static IEnumerable<HealthFinding> CheckRedundancy(GetClusterStatusResponse status)
    {
        var members = status.GetMembers();
        var servingCount = members.Count(node => node.IsServing());
        var majority = (members.Length / 2) + 1;
        if (members.Length == 1)
        {
            yield return Findings.Warning("the driver is a single node and cannot tolerate a failure", "run three nodes for production");
        }
        else if (servingCount == majority)
        {
            var finding = Findings.Error(
                $"{servingCount} of {members.Length} nodes are serving: one more failure would stop the driver",
                "stop no other node, and bring the missing ones back; see " + ShellCommand.Of("members"));
            finding.Summary.Essential = "stop no other node";
            yield return finding;
        }
    }

    /// <summary>Reports an even number of members.</summary>
    public static IEnumerable<HealthFinding> CheckNodeCount(GetClusterStatusResponse status)
    {
        var count = status.GetMembers().Length;
        if (count > 0 && count % 2 == 0)
        {
            var advice = count == 2 ? "add a third node" : "remove a node, or finish the replacement that is under way";
            var fact = $"the driver has {count} nodes, an even number";
            var finding = Findings.Warning(
                $"{fact}, so it tolerates no more failures than it would with one node fewer", advice);
            finding.Summary.Brief = fact;
            yield return finding;
        }
    }

    /// <summary>Reports members that are far behind in receiving or applying the log.</summary>
    public static IEnumerable<HealthFinding> CheckLag(GetClusterStatusResponse status)
    {
        foreach (var node in status.GetAnsweringMembers())
        {
            var lag = status.GetLag(node);
            if (lag > MaxLagEntries)
            {
                yield return Findings.Warning(
                    $"node {node.NodeId} is {lag} log entries behind",
                    node.Overload is null ? "check whether its disk or its network is slow" : "relieve its overload",
                    node.NodeId);
            }
        }
    }
}
