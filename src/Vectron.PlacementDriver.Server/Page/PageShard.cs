using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A shard, as the page shows it. The property names are short to keep the JSON small.</summary>
/// <param name="Id">The shard's id.</param>
/// <param name="C">The name of the shard's collection.</param>
/// <param name="S">
/// The first hash of the key range, as 16 hex digits. It is a string because a JavaScript number cannot hold a 64-bit
/// integer exactly.
/// </param>
/// <param name="E">The last hash of the key range, in the same format.</param>
/// <param name="Ep">The shard's epoch.</param>
/// <param name="L">The worker believed to be the shard's leader; 0 if there has been no leader yet.</param>
/// <param name="R">The ids of the workers that hold the shard's replicas, in order of placement.</param>
/// <param name="Gone">
/// Whether the shard is retiring, for example because its collection was deleted or a split or merge replaced it.
/// </param>
/// <param name="H">The name of the shard's health status.</param>
/// <param name="Led">Whether the shard has a leader that is serving.</param>
/// <param name="D">The workers whose replicas are stopped, silent or dead; null if there are none.</param>
/// <param name="M">The shard's current move; null if there is no move.</param>
/// <param name="Sc">When the last clean scrub was recorded, in Unix milliseconds by the cluster clock; 0 for never.</param>
internal sealed record PageShard(
    ulong Id, string C, string S, string E, ulong Ep, ulong L, ImmutableArray<ulong> R, bool Gone, string H, bool Led, ulong[]? D, PageMove? M, long Sc)
{
    /// <summary>Describes a shard, using the given state for its health and its move.</summary>
    public static PageShard Of(PageState state, Shard shard)
    {
        var health = state.GetShardHealth(shard.Id);
        return new PageShard(
            Id: shard.Id,
            C: shard.Collection,
            S: ToHex(shard.Range.Start),
            E: ToHex(shard.Range.End),
            Ep: shard.Epoch,
            L: shard.LeaderId,
            R: shard.Replicas,
            Gone: shard.Retiring,
            H: health.Status,
            Led: health.HasLeader,
            D: FindNotLiveWorkerIds(shard, health.NotLiveMask),
            M: PageMove.Of(state.Snapshot, shard),
            Sc: shard.Scrub?.CleanUnixMs ?? 0);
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
