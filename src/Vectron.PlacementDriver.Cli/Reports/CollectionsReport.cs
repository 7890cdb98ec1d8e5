using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>collections</c>: one row per collection.</summary>
internal sealed record CollectionsReport(long Revision, ImmutableArray<CollectionsReport.CollectionRow> Collections) : Report
{
    /// <summary>Creates the report from a cluster state, which must include shard health.</summary>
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
        // A trailing '#' marks a right-aligned column of numbers. The "led" column counts shards that have a leader.
        var table = Display.CreateTable("collection", "dimension#", "distance", "replicas#", "shards#", "led#", "too few replicas#", "created", "");
        foreach (var collection in Collections)
        {
            table.AddTextRow(
                collection.Name, Display.Format(collection.Dimension), collection.Distance, Display.Format(collection.ReplicationFactor),
                Display.Format(collection.Shards), Display.Format(collection.LedShards), Display.Format(collection.UnderReplicatedShards),
                Display.FormatTime(collection.CreatedUnixMs), collection.DeleteProtected ? "protected" : "");
        }

        Display.WriteTable(console, table);
    }

    /// <summary>One collection. <c>LedShards</c> is the number of its shards that have a leader.</summary>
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
