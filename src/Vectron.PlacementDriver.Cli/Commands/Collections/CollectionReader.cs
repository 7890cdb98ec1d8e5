using Grpc.Core;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>Reads one collection with all its fields and rules.</summary>
internal static class CollectionReader
{
    /// <summary>Returns the collection; null if it does not exist.</summary>
    public static async Task<CollectionReport?> FindAsync(
        Session session, string name, CancellationToken cancellationToken)
    {
        try
        {
            var rules = await session.Admin.GetPlacementAsync(new() { Collection = name }, null, cancellationToken);
            var request = ClusterStateReader.CreateSummaryRequest(name);
            var picture = await session.Client.GetPictureAsync(request, call: null, cancellationToken);
            var row = CollectionsReport.Of(picture).Collections.FirstOrDefault(row => row.Name == name);
            return row is null ? null : CollectionReport.Of(row, rules.Value);
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }
}
