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
    private const int OldestFeatureLevel = 12;

    private static readonly Version OldestRelease = new(2, 0, 0);
    private static readonly Version OldestReleaseWithGoals = new(3, 0, 0);
    private static readonly Version OldestReleaseWithRepairs = new(3, 0, 0);
    private static readonly Version OldestReleaseWithDecommissions = new(3, 0, 0);
    private static readonly Version OldestReleaseWithSplits = new(3, 0, 0);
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
        if (status.GetAnsweringMembers().FirstOrDefault(node => IsOlder(node, OldestRelease)) is { } node)
        {
            throw Refuse(
                $"node {node.NodeId} runs {node.Version}, but this vectron-pd needs {OldestRelease} or later: "
                + "use the vectron-pd of that node's release until all nodes are upgraded");
        }
    }

    /// <summary>Checks that every node can judge a goal, because a wait may have to go on at another node.</summary>
    /// <exception cref="RefusedException">A member that has answered cannot.</exception>
    public static async Task CheckGoalsAsync(Session session, CancellationToken cancellationToken)
    {
        GetClusterStatusResponse status;
        try
        {
            status = await session.FetchNodesAsync(cancellationToken);
        }
        catch (PlacementDriverException refusal) when (refusal.StatusCode == StatusCode.PermissionDenied)
        {
            // A worker may wait for its own drain, but not read the nodes. The wait itself notices an old node.
            return;
        }

        if (status.GetAnsweringMembers().FirstOrDefault(node => IsOlder(node, OldestReleaseWithGoals)) is { } node)
        {
            throw RefuseWait($"nothing was changed: node {node.NodeId} runs {node.Version}");
        }
    }

    /// <summary>Checks that every node knows repairs. An older one would call every copy sound.</summary>
    /// <exception cref="RefusedException">A member that has answered does not.</exception>
    public static async Task CheckRepairsAsync(Session session, CancellationToken cancellationToken)
    {
        await CheckClusterAsync(session, cancellationToken);
        await RequireReleaseAsync(session, OldestReleaseWithRepairs, "repairs", cancellationToken);
    }

    /// <summary>Checks that every node knows decommissions.</summary>
    /// <exception cref="RefusedException">A member that has answered does not.</exception>
    public static Task CheckDecommissionsAsync(Session session, CancellationToken cancellationToken) =>
        RequireReleaseAsync(session, OldestReleaseWithDecommissions, "decommissions", cancellationToken);

    /// <summary>Refuses a cluster with a node that cannot take a request for a split.</summary>
    public static Task CheckSplitsAsync(Session session, CancellationToken cancellationToken) =>
        RequireReleaseAsync(session, OldestReleaseWithSplits, "requested splits", cancellationToken);

    /// <summary>Refuses a wait, because of a node that cannot judge its goal.</summary>
    public static RefusedException RefuseWait(string cause) => Refuse(
        $"{cause}, but this --wait needs {OldestReleaseWithGoals} or later: "
        + "use the vectron-pd of that node's release until all nodes are upgraded");

    private static async Task RequireReleaseAsync(
        Session session, Version oldest, string features, CancellationToken cancellationToken)
    {
        var status = await session.FetchNodesAsync(cancellationToken);
        if (status.GetAnsweringMembers().FirstOrDefault(node => IsOlder(node, oldest)) is { } node)
        {
            throw Refuse($"node {node.NodeId} runs {node.Version}, but {features} need {oldest} or later");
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

    // A version looks like 2.0.0+b4a2793847c7, or 2.0.0-rc.1+b4a2793847c7.
    private static bool IsOlder(NodeStatus node, Version oldest) =>
        Version.TryParse(node.Version.Split('+', '-')[0], out var release) && release < oldest;
}
