using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A shard, as the page shows it. The names are short because there are many shards.</summary>
/// <param name="Id">Its id.</param>
/// <param name="C">Its collection.</param>
/// <param name="S">First hash of its range, as 16 hex digits: a number in JavaScript cannot hold it.</param>
/// <param name="E">Last hash, likewise.</param>
/// <param name="Ep">Its epoch.</param>
/// <param name="L">The worker believed to be its leader; 0 before the first.</param>
/// <param name="R">Its replicas, in order of placement.</param>
/// <param name="Gone">Whether its collection was deleted.</param>
/// <param name="H">The word for its health.</param>
/// <param name="Led">Whether its leader serves.</param>
/// <param name="M">Its current move; null when it has none.</param>
internal sealed record PageShard(
    ulong Id, string C, string S, string E, ulong Ep, ulong L, ImmutableArray<ulong> R, bool Gone, string H, bool Led, PageMove? M)
{
    /// <summary>Describes a shard of a state.</summary>
    public static PageShard Of(PageState state, Shard shard) => new(
        shard.Id,
        shard.Collection,
        Hex(shard.Range.Start),
        Hex(shard.Range.End),
        shard.Epoch,
        shard.LeaderId,
        shard.Replicas,
        shard.Retiring,
        state.HealthOf(shard.Id).Status,
        state.HealthOf(shard.Id).HasLeader,
        PageMove.Of(state.Snapshot, shard));

    private static string Hex(ulong hash) => hash.ToString("x16", CultureInfo.InvariantCulture);
}
