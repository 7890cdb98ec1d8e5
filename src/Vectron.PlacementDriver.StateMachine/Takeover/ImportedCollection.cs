using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>A collection imported from the driver that is being replaced.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Dimension">The number of components in each vector.</param>
/// <param name="Distance">The distance metric.</param>
/// <param name="ReplicationFactor">The number of replicas that each shard should have. No shard may have more.</param>
/// <param name="Shards">All its shards; together they cover the key space exactly.</param>
public sealed record ImportedCollection(
    string Name, int Dimension, Distance Distance, int ReplicationFactor, ImmutableArray<ImportedShard> Shards);
