using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// One line of a snapshot. Exactly one property is set. Lines are written in the order in which the properties are
/// declared here.
/// </summary>
internal sealed record SnapshotLine
{
    /// <summary>The cluster-wide values, such as counters, identity and settings.</summary>
    public SnapshotGlobals? Totals { get; init; }

    /// <summary>Level 12 keeps these in the totals, which would be too long for today's limit.</summary>
    [SinceLevel(Level13.LastingRevocations)]
    public Revocation? Revocation { get; init; }

    [SinceLevel(Level14.Pools)]
    public PoolMember? PoolMember { get; init; }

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

    [SinceLevel(Level13.LastingHistory)]
    public HistoryEntry? LastingHistory { get; init; }

    [SinceLevel(Level13.LastingHistory)]
    public CollectionOutage? OpenOutage { get; init; }

    public SnapshotRestorePart? RestorePart { get; init; }

    public SnapshotFooter? End { get; init; }
}
