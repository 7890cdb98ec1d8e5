using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>A collection. Its key ranges are on the lines of its shards.</summary>
internal sealed record SnapshotCollection(
    string Name,
    int Dimension,
    Distance Distance,
    int ReplicationFactor,
    CollectionPlacement Placement,
    long CreatedUnixMs,
    ImmutableArray<ulong> ShardIds)
{
    [SinceLevel(FeatureLevels.CollectionOptions)]
    public int? ChosenShards { get; init; }

    [SinceLevel(FeatureLevels.CollectionOptions)]
    public bool? DeleteProtected { get; init; }
}
