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

    /// <summary>Fetches the whole state with the health of each shard.</summary>
    public static async Task<ClusterPicture> FetchWithHealthAsync(Session session, CancellationToken cancellationToken)
    {
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        return await FetchWithHealthAsync(session, call: null, cancellationToken);
    }

    /// <summary>Like the other overload, for a caller that has checked the nodes' versions itself.</summary>
    public static Task<ClusterPicture> FetchWithHealthAsync(
        Session session, PlacementCallOptions? call, CancellationToken cancellationToken) =>
        session.Client.GetPictureAsync(new WatchRequest { ShardHealth = true }, call, cancellationToken);
}
