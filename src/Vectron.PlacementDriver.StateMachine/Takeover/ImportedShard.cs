using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>A shard imported from the driver that is being replaced. Its Raft group is already running.</summary>
/// <param name="Id">Its existing id, from 1 to <see cref="ImportRule.MaxId"/>.</param>
/// <param name="Range">The key hashes that belong to it.</param>
/// <param name="Epoch">The newest known epoch, 0 to <see cref="ImportRule.MaxEpoch"/>.</param>
/// <param name="Replicas">The members of its group, 1 to 7 worker ids in the order of placement.</param>
/// <param name="LeaderId">The worker id of the shard's leader.</param>
[method: JsonConstructor]
public sealed record ImportedShard(ulong Id, KeyRange Range, ulong Epoch, ImmutableArray<ulong> Replicas, ulong LeaderId)
{
    /// <inheritdoc/>
    public bool Equals(ImportedShard? other) => other is not null
        && (Id, Range, Epoch, LeaderId) == (other.Id, other.Range, other.Epoch, other.LeaderId)
        && Replicas.SequenceEqual(other.Replicas);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();
}
