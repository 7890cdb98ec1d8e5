using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>What a shard's leader reported about its Raft group while the cluster was frozen.</summary>
/// <param name="LeaderId">The worker that sent the report.</param>
/// <param name="Members">The members' worker ids, in the reported order.</param>
[method: JsonConstructor]
public sealed record ReportedGroup(ulong LeaderId, ImmutableArray<ulong> Members)
{
    /// <summary>The members' node ids, in the same order; null if they are all plain.</summary>
    [SinceLevel(Level12.Rejoins)]
    public ImmutableArray<ulong>? NodeIds { get; init; }

    /// <summary>The worker id of the member without a vote; null for none.</summary>
    [SinceLevel(Level13.Learners)]
    public ulong? LearnerId { get; init; }

    /// <summary>The node id of one of the <see cref="Members"/>.</summary>
    internal ulong GetNodeId(ulong workerId) => NodeIds is { } ids ? ids[Members.IndexOf(workerId)] : workerId;

    /// <inheritdoc/>
    public bool Equals(ReportedGroup? other) =>
        other is not null
        && LeaderId == other.LeaderId
        && LearnerId == other.LearnerId
        && (NodeIds ?? Members).SequenceEqual(other.NodeIds ?? other.Members);

    /// <inheritdoc/>
    public override int GetHashCode() => LeaderId.GetHashCode();
}
