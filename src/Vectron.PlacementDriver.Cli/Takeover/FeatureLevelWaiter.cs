using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Delays an import while the new cluster's feature level may still rise. This matters most at the first level, where
/// an import cannot record which replicas joined late and may be empty.
/// </summary>
/// <remarks>
/// The node that receives the import normally raises the level itself. The wait is for the cases in which it does not:
/// another node is still starting, or the nodes run an earlier release.
/// </remarks>
internal static class FeatureLevelWaiter
{
    private const uint FirstLevel = 1;

    // The leader asks the members for their levels every five seconds.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits for a few seconds, and for at most half of the command's timeout.</summary>
    /// <returns>A note for the operator if the cluster is still at the first level.</returns>
    public static async Task<ImmutableArray<string>> WaitAsync(
        Func<Task<GetClusterStatusResponse>> readStatus, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        var start = time.GetTimestamp();
        var halfTimeout = timeout / 2;
        var timeLimit = halfTimeout < MaxWait ? halfTimeout : MaxWait;
        var status = await readStatus();
        while (MayLevelRise(status) && time.GetElapsedTime(start) < timeLimit)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            status = await readStatus();
        }

        if (status.FeatureLevel > FirstLevel)
        {
            return [];
        }

        return
        [
            "the new cluster is still at feature level 1, at which an import does not record which replicas may be "
                + "empty; 'vectron-pd doctor' names the nodes that hold the level back",
        ];
    }

    // The level rises only if every member supports a higher one.
    private static bool MayLevelRise(GetClusterStatusResponse status) =>
        status.GetMembers().All(member => MaySupportHigherLevel(member, status.FeatureLevel));

    private static bool MaySupportHigherLevel(NodeStatus member, uint level)
    {
        var hasAnswered = member.MaxFeatureLevel != 0;
        if (hasAnswered)
        {
            return member.MaxFeatureLevel > level;
        }

        // The member may still be starting. That chance is worth a wait only at the first level.
        return level == FirstLevel;
    }
}
