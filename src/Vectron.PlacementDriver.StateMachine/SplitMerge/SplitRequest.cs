using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>An operator's request to cut each shard of a collection into equal parts.</summary>
/// <param name="Shards">The number of shards that the collection will have.</param>
/// <param name="Parts">Into how many parts each origin is cut.</param>
/// <param name="Origins">The shards that are yet to be replaced, in order of their key ranges.</param>
/// <param name="SkipsBackup">Whether the operator has agreed to go on without a backup.</param>
public sealed record SplitRequest(int Shards, int Parts, ImmutableArray<ulong> Origins, bool SkipsBackup)
{
    /// <inheritdoc cref="SplitCollection.IsForced"/>
    [SinceLevel(Level14.SplitLimits)]
    public bool? IsForced { get; init; }

    /// <summary>The request that a shard belongs to; null for none.</summary>
    public static SplitRequest? Find(IPlacementState state, ulong shardId) =>
        state.FindShard(shardId) is { } shard
        && state.FindCollection(shard.Collection)?.Split is { } request
        && request.Origins.Contains(shardId)
            ? request
            : null;

    /// <summary>Whether a stored request can belong to a collection with these shards.</summary>
    internal bool Fits(ImmutableArray<ulong> shardIds) =>
        Parts is >= 2 and <= ReshapeRule.MaxShardsPerCollection
        && !Origins.IsDefaultOrEmpty
        && !Origins.Except(shardIds).Any();
}
