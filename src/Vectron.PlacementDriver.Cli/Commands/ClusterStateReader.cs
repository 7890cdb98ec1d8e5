using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Fetches a snapshot of the cluster state (a <see cref="ClusterPicture"/>) through the watch API.</summary>
internal static class ClusterStateReader
{
    /// <summary>Fetches the whole state.</summary>
    public static Task<ClusterPicture> FetchAsync(Session session, CancellationToken cancellationToken) =>
        session.Client.GetPictureAsync(new WatchRequest(), null, cancellationToken);

    /// <summary>Fetches one worker, and the shards that have a replica on it.</summary>
    public static Task<ClusterPicture> FetchWorkerAsync(
        Session session, ulong workerId, CancellationToken cancellationToken) =>
        session.Client.GetPictureAsync(new WatchRequest { WorkerId = workerId }, null, cancellationToken);

    /// <summary>Asks for sizes, rules, and the health of unsound shards. The sound ones may only be counted.</summary>
    public static WatchRequest CreateSummaryRequest(string collection = "") =>
        new() { Collection = collection, ShardHealth = true, SkipSoundShards = true, Sizes = true, Rules = true };

    /// <summary>Checks the nodes' versions, and fetches what <see cref="CreateSummaryRequest"/> asks for.</summary>
    public static async Task<ClusterPicture> FetchSummaryAsync(
        Session session, bool showsCollections, CancellationToken cancellationToken)
    {
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var request = CreateSummaryRequest();
        request.Rules = showsCollections;
        return await session.Client.GetPictureAsync(request, call: null, cancellationToken);
    }
}
