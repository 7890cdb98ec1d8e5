using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>Passes on the risks that each node has found in its own setup.</summary>
internal static class SetupCheckers
{
    /// <summary>Reports settings that are valid, but probably not meant.</summary>
    public static IEnumerable<HealthFinding> CheckSettings(GetClusterStatusResponse status) =>
        from node in status.GetAnsweringMembers()
        from doubt in node.DoubtfulSettings
        select ToFinding(node, doubt);

    /// <summary>Reports backup folders that are no longer where they were.</summary>
    public static IEnumerable<HealthFinding> CheckBackupFolders(GetClusterStatusResponse status) =>
        from node in status.GetAnsweringMembers()
        where node.BackupFolderRisk is not null
        select ToFinding(node, node.BackupFolderRisk);

    private static HealthFinding ToFinding(NodeStatus node, NodeRisk risk) =>
        Findings.Warning($"{node.Describe()}: {risk.Problem}", risk.Advice, node.NodeId);
}
