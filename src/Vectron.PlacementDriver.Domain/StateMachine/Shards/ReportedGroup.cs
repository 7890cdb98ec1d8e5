using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>What a shard's leader reported about its Raft group while the cluster was frozen.</summary>
/// <param name="LeaderId">The worker that sent the report.</param>
/// <param name="Members">The members' worker ids, in the reported order.</param>
[method: JsonConstructor]
public sealed record ReportedGroup(ulong LeaderId, ImmutableArray<ulong> Members)
{
    /// <inheritdoc/>
    public bool Equals(ReportedGroup? other) =>
        other is not null && LeaderId == other.LeaderId && Members.SequenceEqual(other.Members);

    /// <inheritdoc/>
    public override int GetHashCode() => LeaderId.GetHashCode();
}
