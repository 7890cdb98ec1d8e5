using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Peers;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// One line of a snapshot. Exactly one property is set. Lines are written in the order in which the properties are
/// declared here.
/// </summary>
internal sealed record SnapshotLine
{
    /// <summary>The cluster-wide values, such as counters, identity and settings.</summary>
    public SnapshotGlobals? Totals { get; init; }

    public SettingsRevision? SettingsRevision { get; init; }

    public Peer? Peer { get; init; }

    public Worker? Worker { get; init; }

    public AbsentWorker? Absent { get; init; }

    public Reranker? Reranker { get; init; }

    public Shard? Shard { get; init; }

    public ShardReshape? Reshape { get; init; }

    public SnapshotCollection? Collection { get; init; }

    public SnapshotIdempotencyRecord? Idempotency { get; init; }

    public HistoryEntry? History { get; init; }

    public SnapshotRestorePart? RestorePart { get; init; }

    public SnapshotFooter? End { get; init; }
}
