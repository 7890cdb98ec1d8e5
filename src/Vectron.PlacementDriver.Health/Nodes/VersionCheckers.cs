using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Finds upgrades that were not finished.</summary>
internal static class VersionCheckers
{
    /// <summary>Reports nodes that run different versions.</summary>
    public static IEnumerable<HealthFinding> CheckVersions(GetClusterStatusResponse status)
    {
        var nodesWithVersion = status.GetMembers().Where(node => node.Version.Length > 0);
        var nodesByVersion = nodesWithVersion.GroupBy(node => node.Version).ToArray();
        if (nodesByVersion.Length > 1)
        {
            var versions = nodesByVersion.Select(group => $"{group.Key} on {FormatNodes(group)}");
            yield return Findings.Warning(
                $"the nodes run different versions: {string.Join("; ", versions)}", "finish the upgrade");
        }
    }

    /// <summary>Reports what holds the feature level back. Even one node keeps the whole cluster from using new features.</summary>
    public static IEnumerable<HealthFinding> CheckFeatureLevel(GetClusterStatusResponse status)
    {
        var members = status.GetMembers();
        var level = status.FeatureLevel;

        // A node that does not answer has MaxFeatureLevel 0, so it counts as limiting.
        var limitingNodes = members.Where(node => node.MaxFeatureLevel <= level).ToArray();
        if (limitingNodes.Length == 0)
        {
            yield break;
        }

        var someNodeSupportsHigherLevel = limitingNodes.Length < members.Length;
        if (someNodeSupportsHigherLevel)
        {
            yield return Findings.Warning(
                $"the cluster stays at feature level {level}: these nodes do not support a higher level or do not answer: {FormatNodes(limitingNodes)}",
                "upgrade each listed node, or start it without -max-feature-level; until the level rises, you can still downgrade any node",
                limitingNodes.Select(node => node.NodeId));
            yield break;
        }

        if (level < status.NewestFeatureLevel)
        {
            yield return Findings.Warning(
                $"the cluster stays at feature level {level}, although this version supports level {status.NewestFeatureLevel}: every node is limited to the current level",
                "once you no longer need to downgrade, restart all nodes without -max-feature-level (VECTRON_PD_MAX_FEATURE_LEVEL)");
        }
    }

    private static string FormatNodes(IEnumerable<NodeStatus> nodes) => string.Join(", ", nodes.Select(node => $"node {node.NodeId}"));
}
