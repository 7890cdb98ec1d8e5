using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The collections.</summary>
internal sealed record CollectionsReport(long Revision, ImmutableArray<CollectionsReport.CollectionRow> Collections) : Report
{
    /// <summary>Creates the report from a cluster state with the health of its shards.</summary>
    public static CollectionsReport Of(ClusterPicture picture)
    {
        var shards = picture.Shards.Values.Where(shard => !shard.Retiring && !shard.Forming).ToLookup(shard => shard.Collection, StringComparer.Ordinal);
        return new CollectionsReport(picture.Revision, [.. picture.Collections.Values.Select(collection => new CollectionRow(
            collection.Name,
            collection.Dimension,
            collection.Distance,
            collection.ReplicationFactor,
            shards[collection.Name].Count(),
            shards[collection.Name].Count(shard => shard.Health is { HasLeader: true }),
            shards[collection.Name].Count(shard => shard.Health is { UnderReplicated: true }),
            collection.CreatedUnixMs,
            collection.DeleteProtected))]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = Sheet.Create("collection", "dimension#", "distance", "replicas#", "shards#", "led#", "too few replicas#", "created", "");
        foreach (var collection in Collections)
        {
            table.Add(
                collection.Name, Sheet.Of(collection.Dimension), collection.Distance, Sheet.Of(collection.ReplicationFactor),
                Sheet.Of(collection.Shards), Sheet.Of(collection.LedShards), Sheet.Of(collection.UnderReplicatedShards),
                Sheet.Time(collection.CreatedUnixMs), collection.DeleteProtected ? "protected" : "");
        }

        Sheet.Write(console, table);
    }

    /// <summary>One collection.</summary>
    internal sealed record CollectionRow(
        string Name,
        int Dimension,
        string Distance,
        int ReplicationFactor,
        int Shards,
        int LedShards,
        int UnderReplicatedShards,
        long CreatedUnixMs,
        bool DeleteProtected);
}
