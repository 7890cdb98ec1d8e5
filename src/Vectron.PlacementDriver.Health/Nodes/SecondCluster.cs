using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Reports a node that has founded an empty cluster beside the one that it belongs to.</summary>
public static class SecondCluster
{
    /// <summary>Reports the members that have founded a second cluster.</summary>
    internal static IEnumerable<HealthFinding> Check(GetClusterStatusResponse status) =>
        status.GetMembers()
            .Where(node => node.ProblemKind == NodeProblem.SecondCluster)
            .Select(node => Describe(node.NodeId));

    /// <summary>Creates the finding about one such node.</summary>
    public static HealthFinding Describe(ulong nodeId)
    {
        var finding = Findings.Error(
            $"node {nodeId} has founded a second, empty cluster, so the nodes' addresses lead to different clusters. "
                + "It refuses clients while its former cluster calls it",
            $"stop node {nodeId}, list all members in its -initial-members, and start it with an empty data directory. "
                + "The other nodes have the state, and their leader readmits it. "
                + "If the new cluster is intended, stop the old nodes instead",
            nodeId);
        finding.Check = Checks.SecondCluster.Name;
        return finding;
    }

    /// <summary>
    /// Makes a finding the only one of an empty cluster. The others would ask for a restore or for workers, although
    /// another cluster has both the state and the workers.
    /// </summary>
    public static void ReplaceFindings(GetClusterStatusResponse status, HealthFinding finding)
    {
        status.Frozen = "";
        status.Health.Findings.Clear();
        status.Health.NodeFindings.Clear();
        status.Health.NodeFindings.Add(finding);
    }

    /// <summary>Whether a status comes from a node that knows that it has founded a second cluster.</summary>
    public static bool IsSourceOf(GetClusterStatusResponse status) =>
        status.Health?.NodeFindings is [var finding]
        && finding.Is(Checks.SecondCluster)
        && finding.NodeIds.Contains(status.AnsweringNodeId);
}
