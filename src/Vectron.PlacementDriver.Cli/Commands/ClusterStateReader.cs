using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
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
    /// Fetches the whole state with the health of each shard. If the node's version is too old to report health, this
    /// prints a warning and derives what it can.
    /// </summary>
    public static Task<ClusterPicture> FetchWithHealthAsync(Session session, CancellationToken cancellationToken) =>
        FetchWithHealthAsync(session, call: null, cancellationToken);

    /// <summary>Like the other overload, with options for the call.</summary>
    public static async Task<ClusterPicture> FetchWithHealthAsync(
        Session session, PlacementCallOptions? call, CancellationToken cancellationToken)
    {
        var request = new WatchRequest { ShardHealth = true };
        var picture = await session.Client.GetPictureAsync(request, call, cancellationToken);
        if (DerivedHealth.IsNeeded(picture))
        {
            CommandOutput.WriteError($"warning: {ReportedHealth.OldVersionProblem}: {ReportedHealth.OldVersionRemedy}");
            DerivedHealth.Fill(picture);
        }

        return picture;
    }
}
