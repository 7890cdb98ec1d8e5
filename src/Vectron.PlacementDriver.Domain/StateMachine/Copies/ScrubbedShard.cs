using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>What a scrub checked in one shard.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">The shard's epoch during the scrub.</param>
/// <param name="CheckedWorkerIds">The workers whose copies were checked to the end, whatever the result.</param>
/// <param name="PoorIndexWorkerIds">Those of them whose searches miss too many of the vectors that they hold.</param>
public sealed record ScrubbedShard(ulong ShardId, ulong Epoch, ImmutableArray<ulong> CheckedWorkerIds, ImmutableArray<ulong> PoorIndexWorkerIds);
