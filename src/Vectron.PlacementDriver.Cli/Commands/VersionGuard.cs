using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Refuses a cluster that is too old for this program. Such a cluster leaves out fields about risks, and an absent
/// field would read as "no risk". Every command that judges health or makes a change passes this guard.
/// </summary>
internal static class VersionGuard
{
    private const int OldestFeatureLevel = 13;

    private static readonly Version OldestRelease = new(3, 0, 0);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Checks the nodes' versions and the cluster's feature level.</summary>
    /// <exception cref="RefusedException">The cluster is too old.</exception>
    public static async Task CheckClusterAsync(Session session, CancellationToken cancellationToken)
    {
        var request = new GetClusterStatusRequest { SkipHealth = true };
        var local = new PlacementCallOptions { Consistency = Consistency.Local };
        GetClusterStatusResponse status;
        try
        {
            status = (await session.Admin.GetClusterStatusAsync(request, local, cancellationToken)).Value;
        }
        catch (PlacementDriverException refusal) when (refusal.StatusCode == StatusCode.PermissionDenied)
        {
            // A gateway may create and delete collections, but read neither the status nor anything about risks.
            return;
        }

        CheckNodes(status);
        if (status.FeatureLevel < OldestFeatureLevel)
        {
            await WaitForLevelAsync(session, cancellationToken);
        }
    }

    /// <summary>Checks only the versions, for a command that shows the status itself.</summary>
    /// <exception cref="RefusedException">A member that has answered is too old.</exception>
    public static void CheckNodes(GetClusterStatusResponse status)
    {
        if (status.GetAnsweringMembers().FirstOrDefault(IsTooOld) is { } node)
        {
            throw Refuse(
                $"node {node.NodeId} runs {node.Version}, but this vectron-pd needs {OldestRelease} or later: "
                + "use the vectron-pd of that node's release until all nodes are upgraded");
        }
    }

    // The node that answered first may be joining, and a cluster that has just started may still raise its level.
    private static async Task WaitForLevelAsync(Session session, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (await session.FetchNodesAsync(cancellationToken) is { FeatureLevel: < OldestFeatureLevel } status)
        {
            var isHeldBack = status.GetAnsweringMembers().Any(node => node.MaxFeatureLevel < OldestFeatureLevel);
            if (isHeldBack || TimeProvider.System.GetElapsedTime(start) >= session.Timeout)
            {
                throw Refuse(
                    $"the cluster is at feature level {status.FeatureLevel}, but this vectron-pd needs level "
                    + $"{OldestFeatureLevel} or higher: run all nodes without -max-feature-level");
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private static RefusedException Refuse(string message) => new(message) { Code = FailureCodes.Unsupported };

    // A version looks like 3.0.0+b4a2793847c7, or 3.0.0-rc.1+b4a2793847c7.
    private static bool IsTooOld(NodeStatus node) =>
        Version.TryParse(node.Version.Split('+', '-')[0], out var release) && release < OldestRelease;
}
