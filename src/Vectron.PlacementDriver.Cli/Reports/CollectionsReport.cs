using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>collections</c>: one row per collection.</summary>
internal sealed record CollectionsReport(long Revision, ImmutableArray<CollectionsReport.CollectionRow> Collections) : Report
{
    /// <summary>Creates the report from a cluster state, which must include shard health.</summary>
    public static CollectionsReport Of(ClusterPicture picture)
    {
        var servingShards = picture.Shards.Values.Where(shard => !shard.Retiring && !shard.Forming);
        var shardsByCollection = servingShards.ToLookup(shard => shard.Collection, StringComparer.Ordinal);
        var rows = picture.Collections.Values
            .Select(collection => CreateRow(collection, [.. shardsByCollection[collection.Name]]));
        return new CollectionsReport(picture.Revision, [.. rows]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        // A trailing '#' marks a right-aligned column of numbers. The "led" column counts shards that have a leader.
        var table = new TextTable(
            "collection", "dimension#", "distance", "replicas#", "shards#", "led#", "too few replicas#",
            "vectors#", "size#", "created", "");
        foreach (var collection in Collections)
        {
            var pool = collection.Pool is null or PoolsCommand.DefaultPool ? "" : $"pool {collection.Pool}";
            var protection = collection.DeleteProtected ? "protected" : "";
            table.AddTextRow(
                collection.Name,
                Display.Format(collection.Dimension),
                collection.Distance,
                Display.Format(collection.ReplicationFactor),
                Display.Format(collection.Shards),
                Display.Format(collection.LedShards),
                Display.Format(collection.UnderReplicatedShards),
                Display.FormatCountOrDash(collection.Vectors),
                Display.FormatBytesOrDash(collection.Bytes),
                Display.FormatTime(collection.CreatedUnixMs),
                string.Join(", ", new[] { protection, pool }.Where(remark => remark.Length > 0)));
        }

        Display.WriteTable(console, table);
    }

    private static CollectionRow CreateRow(CollectionView collection, ShardView[] shards) => new(
        collection.Name,
        collection.Dimension,
        collection.Distance,
        collection.ReplicationFactor,
        Shards: collection.SkippedShards + shards.Length,
        LedShards: collection.SkippedShards + shards.Count(shard => shard.Health is { HasLeader: true }),
        UnderReplicatedShards: shards.Count(shard => shard.Health is { UnderReplicated: true }),
        collection.CreatedUnixMs,
        collection.DeleteProtected,
        collection.Size?.Vectors,
        collection.Size?.Bytes,
        collection.Rules?.RequiredCapabilities,
        collection.Rules?.UseZones,
        collection.Rules?.AvoidZones,
        collection.Rules is { } rules ? PoolsCommand.GetName(rules) : null);

    /// <summary>
    /// One collection. <c>LedShards</c> is the number of its shards that have a leader. An unknown size is null,
    /// and so are rules that the node does not send.
    /// </summary>
    internal sealed record CollectionRow(
        string Name,
        int Dimension,
        string Distance,
        int ReplicationFactor,
        int Shards,
        int LedShards,
        int UnderReplicatedShards,
        long CreatedUnixMs,
        bool DeleteProtected,
        long? Vectors,
        long? Bytes,
        IReadOnlyList<string>? RequiredCapabilities,
        IReadOnlyList<string>? UseZones,
        IReadOnlyList<string>? AvoidZones,
        string? Pool);
}
