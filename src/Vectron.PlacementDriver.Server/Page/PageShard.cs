using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A shard, as the page shows it. The JSON names are short, because there can be many shards.</summary>
/// <param name="Id">The shard's id.</param>
/// <param name="Collection">The name of the shard's collection.</param>
/// <param name="RangeStart">
/// The first hash of the key range, as 16 hex digits. It is a string because a JavaScript number cannot hold a 64-bit
/// integer exactly.
/// </param>
/// <param name="RangeEnd">The last hash of the key range, in the same format.</param>
/// <param name="Epoch">The shard's epoch.</param>
/// <param name="LeaderId">The worker believed to be the shard's leader; 0 if there has been no leader yet.</param>
/// <param name="ReplicaWorkerIds">The ids of the workers that hold the shard's replicas, in order of placement.</param>
/// <param name="IsRetiring">
/// Whether the shard is retiring, for example because its collection was deleted or a split replaced it.
/// </param>
/// <param name="Health">The name of the shard's health status.</param>
/// <param name="HasServingLeader">Whether the shard has a leader that is serving.</param>
/// <param name="NotLiveWorkerIds">The workers whose replicas are stopped, silent or dead; null for none.</param>
/// <param name="Move">The shard's current move; null if there is no move.</param>
/// <param name="CleanScrubUnixMs">When the last clean scrub was recorded, by the cluster clock; 0 for never.</param>
internal sealed record PageShard(
    ulong Id,
    [property: JsonPropertyName("c")] string Collection,
    [property: JsonPropertyName("s")] string RangeStart,
    [property: JsonPropertyName("e")] string RangeEnd,
    [property: JsonPropertyName("ep")] ulong Epoch,
    [property: JsonPropertyName("l")] ulong LeaderId,
    [property: JsonPropertyName("r")] ImmutableArray<ulong> ReplicaWorkerIds,
    [property: JsonPropertyName("gone")] bool IsRetiring,
    [property: JsonPropertyName("h")] string Health,
    [property: JsonPropertyName("led")] bool HasServingLeader,
    [property: JsonPropertyName("d")] ulong[]? NotLiveWorkerIds,
    [property: JsonPropertyName("m")] PageMove? Move,
    [property: JsonPropertyName("sc")] long CleanScrubUnixMs)
{
    /// <summary>Describes a shard, using the given state for its health and its move.</summary>
    public static PageShard Of(PageState state, Shard shard)
    {
        var health = state.GetShardHealth(shard.Id);
        return new PageShard(
            Id: shard.Id,
            Collection: shard.Collection,
            RangeStart: ToHex(shard.Range.Start),
            RangeEnd: ToHex(shard.Range.End),
            Epoch: shard.Epoch,
            LeaderId: shard.LeaderId,
            ReplicaWorkerIds: shard.Replicas,
            IsRetiring: shard.Retiring,
            Health: health.Status,
            HasServingLeader: health.HasLeader,
            NotLiveWorkerIds: FindNotLiveWorkerIds(shard, health.NotLiveMask),
            Move: PageMove.Of(state.Snapshot, shard),
            CleanScrubUnixMs: shard.Scrub?.CleanUnixMs ?? 0);
    }

    // Bit N of the mask is set if the shard's replica at position N is not live.
    private static ulong[]? FindNotLiveWorkerIds(Shard shard, ulong notLiveMask)
    {
        if (notLiveMask == 0)
        {
            // Unlike an empty array, null is left out of the JSON.
            return null;
        }

        return [.. shard.Replicas.Where((_, position) => IsBitSet(notLiveMask, position))];
    }

    private static bool IsBitSet(ulong mask, int position) => (mask & (1UL << position)) != 0;

    private static string ToHex(ulong hash) => hash.ToString("x16", CultureInfo.InvariantCulture);
}
