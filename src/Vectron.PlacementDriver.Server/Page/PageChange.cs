using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>One message to the page: the full state when <see cref="Whole"/>, otherwise the changes since the last message.</summary>
internal sealed record PageChange
{
    /// <summary>Whether this replaces everything sent before.</summary>
    public required bool Whole { get; init; }

    /// <summary>The state's revision: the number of changes applied to the state.</summary>
    public required long Revision { get; init; }

    /// <summary>The cluster's clock, Unix milliseconds.</summary>
    public required long Clock { get; init; }

    /// <summary>The cluster's number; 0 before its first command.</summary>
    public required ulong Cluster { get; init; }

    /// <summary>The cluster's random id; empty before its first command.</summary>
    public required string Uid { get; init; }

    /// <summary>The feature level that all members support.</summary>
    public required int FeatureLevel { get; init; }

    /// <summary>The health of the workers and shards.</summary>
    public required PageHealth Health { get; init; }

    /// <summary>The node that serves the page.</summary>
    public required PageNode Node { get; init; }

    /// <summary>The members.</summary>
    public required IReadOnlyList<PageMember> Members { get; init; }

    /// <summary>Workers that are new or changed.</summary>
    public required IReadOnlyList<PageWorker> Workers { get; init; }

    /// <summary>Ids of workers that are gone.</summary>
    public required IReadOnlyList<ulong> WorkersGone { get; init; }

    /// <summary>Collections that are new or changed.</summary>
    public required IReadOnlyList<PageCollection> Collections { get; init; }

    /// <summary>Names of collections that are gone.</summary>
    public required IReadOnlyList<string> CollectionsGone { get; init; }

    /// <summary>Shards that are new or changed, or whose health changed.</summary>
    public required IReadOnlyList<PageShard> Shards { get; init; }

    /// <summary>Ids of shards that are gone.</summary>
    public required IReadOnlyList<ulong> ShardsGone { get; init; }

    /// <summary>What happened, oldest first.</summary>
    public required IReadOnlyList<JournalEntry> Journal { get; init; }

    /// <summary>New points of the charts, oldest first.</summary>
    public IReadOnlyList<ChartSample> Samples { get; init; } = [];

    /// <summary>Describes the changes from one state to another.</summary>
    /// <param name="before">The state that was sent last; null for none.</param>
    /// <param name="now">The state to send.</param>
    /// <param name="node">The node that serves the page.</param>
    /// <param name="members">The members.</param>
    /// <param name="journal">What happened in between.</param>
    public static PageChange Between(
        PageState? before, PageState now, PageNode node, IReadOnlyList<PageMember> members, IReadOnlyList<JournalEntry> journal)
    {
        var (from, after) = (before?.Snapshot ?? PlacementSnapshot.Empty, now.Snapshot);
        var workers = SnapshotChanges.Between(from.Workers, after.Workers);
        var collections = SnapshotChanges.Between(from.Collections, after.Collections);
        var shards = SnapshotChanges.Between(from.Shards, after.Shards);
        return new PageChange
        {
            Whole = before is null,
            Revision = after.Revision,
            Clock = after.ClockUnixMs,
            Cluster = after.Identity?.Number ?? 0,
            Uid = after.Identity?.Uid ?? "",
            FeatureLevel = after.FeatureLevel,
            Health = now.Health,
            Node = node,
            Members = members,
            Workers = workers.Changed.ConvertAll(PageWorker.Of),
            WorkersGone = workers.Removed,
            Collections = collections.Changed.ConvertAll(PageCollection.Of),
            CollectionsGone = collections.Removed,
            Shards = [.. shards.Changed.UnionBy(now.FindShardsWithChangedHealth(before ?? now), shard => shard.Id).Select(shard => PageShard.Of(now, shard))],
            ShardsGone = shards.Removed,
            Journal = journal,
        };
    }
}
