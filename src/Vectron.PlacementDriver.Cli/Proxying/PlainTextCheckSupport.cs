using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Finds out whether nodes with TLS answer health checks in plain text.</summary>
internal static class PlainTextCheckSupport
{
    private static readonly Version FirstRelease = new(1, 5, 0);

    /// <summary>Explains why the checks must use TLS; null if every member is known to answer them without.</summary>
    public static string? FindObstacle(GetClusterStatusResponse status)
    {
        if (status.GetMembers().FirstOrDefault(member => !IsSupportedBy(member)) is not { } node)
        {
            return null;
        }

        var cause = node.Version.Length == 0 ? "did not report its version" : $"runs {node.Version}";
        return $"node {node.NodeId} {cause}, so the health checks use TLS, which costs the nodes more. "
            + $"Write the file again when all nodes run {FirstRelease} or later";
    }

    // A version looks like 1.5.0+b4a2793847c7, or 1.5.0-rc.1+b4a2793847c7.
    private static bool IsSupportedBy(NodeStatus node) =>
        Version.TryParse(node.Version.Split('+', '-')[0], out var release) && release >= FirstRelease;
}
