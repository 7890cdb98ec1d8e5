using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Waits before an import until the new cluster has raised its feature level. At level 1, an import cannot record which
/// replicas joined late and may be empty. A node normally raises the level when it receives an import. The wait is
/// needed if another node is still starting, or if the nodes run an earlier release.
/// </summary>
internal static class FeatureLevelWaiter
{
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

        if (status.FeatureLevel > 1)
        {
            return [];
        }

        return
        [
            "the new cluster is still at feature level 1, at which an import does not record which replicas may be "
                + "empty; 'vectron-pd doctor' names the nodes that hold the level back",
        ];
    }

    private static bool MayLevelRise(GetClusterStatusResponse status) =>
        status.GetMembers().All(member => MaySupportHigherLevel(member, status.FeatureLevel));

    private static bool MaySupportHigherLevel(NodeStatus member, uint level)
    {
        // A member that does not answer has MaxFeatureLevel 0. In a cluster at level 1, it may still be starting.
        var mayBeStarting = member.MaxFeatureLevel == 0 && level == 1;
        return member.MaxFeatureLevel > level || mayBeStarting;
    }
}
