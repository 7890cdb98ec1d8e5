using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>A collection as stored in a snapshot. Its key ranges are stored with its shards, not here.</summary>
internal sealed record SnapshotCollection(
    string Name,
    int Dimension,
    Distance Distance,
    int ReplicationFactor,
    CollectionPlacement Placement,
    long CreatedUnixMs,
    ImmutableArray<ulong> ShardIds)
{
    /// <summary>The shard count that an operator chose; null to use the cluster's setting.</summary>
    [SinceLevel(Level3.CollectionOptions)]
    public int? ChosenShards { get; init; }

    [SinceLevel(Level3.CollectionOptions)]
    public bool? DeleteProtected { get; init; }

    [SinceLevel(Level13.GuardedSplits)]
    public SplitRequest? Split { get; init; }

    [SinceLevel(Level13.GuardedSplits)]
    public CodedMessage? SplitFailure { get; init; }
}
