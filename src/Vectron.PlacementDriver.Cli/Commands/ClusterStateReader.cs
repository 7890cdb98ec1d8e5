using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Fetches a snapshot of the cluster state (a <see cref="ClusterPicture"/>) through the watch API.</summary>
internal static class ClusterStateReader
{
    /// <summary>Fetches the whole state.</summary>
    public static Task<ClusterPicture> FetchAsync(Session session, CancellationToken cancellationToken) =>
        session.Client.GetPictureAsync(new WatchRequest(), null, cancellationToken);

    /// <summary>
    /// Fetches the whole state with the health of each shard. Prints a warning if the node's version is too old to
    /// report health.
    /// </summary>
    public static async Task<ClusterPicture> FetchWithHealthAsync(Session session, CancellationToken cancellationToken)
    {
        var picture = await session.Client.GetPictureAsync(new WatchRequest { ShardHealth = true }, null, cancellationToken);
        if (IsHealthMissing(picture))
        {
            CommandOutput.WriteError($"warning: {ReportedHealth.OldVersionProblem}: {ReportedHealth.OldVersionRemedy}");
        }

        return picture;
    }

    /// <summary>Whether the state came from a node whose version is too old to report health.</summary>
    public static bool IsHealthMissing(ClusterPicture picture) => picture.Workers.Values.FirstOrDefault() is { Health: "" };
}
