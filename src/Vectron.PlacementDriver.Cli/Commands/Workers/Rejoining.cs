using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>Finds out whether workers can get back shards that they leave.</summary>
internal static class Rejoining
{
    private static readonly string[] NeededCapabilities = ["rejoin", "full_snapshots"];

    /// <summary>Whether all these workers can.</summary>
    public static bool AllCan(ClusterPicture picture, IEnumerable<ulong> workerIds) => workerIds.All(id =>
        picture.Workers.TryGetValue(id, out var worker) && NeededCapabilities.All(worker.Capabilities.Contains));
}
