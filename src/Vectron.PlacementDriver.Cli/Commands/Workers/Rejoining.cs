using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Finds out whether workers can get back shards that they leave.</summary>
internal static class Rejoining
{
    private const int FirstFeatureLevel = 12;

    private static readonly string[] NeededCapabilities = ["rejoin", "full_snapshots"];

    /// <summary>Whether all these workers can, which also needs the cluster's feature level.</summary>
    public static async Task<bool> AllCanAsync(
        Session session, ClusterPicture picture, IEnumerable<ulong> workerIds, CancellationToken cancellationToken)
    {
        var areAllCapable = workerIds.All(id =>
            picture.Workers.TryGetValue(id, out var worker) && NeededCapabilities.All(worker.Capabilities.Contains));
        return areAllCapable && (await session.FetchNodesAsync(cancellationToken)).FeatureLevel >= FirstFeatureLevel;
    }
}
