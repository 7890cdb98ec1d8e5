using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>The members of a shard's Raft group, as the shard's leader reports them.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="ConfigChangeId">Grows with every configuration change of the group.</param>
/// <param name="Members">The node ids of the members, with or without a vote.</param>
[method: JsonConstructor]
public readonly record struct ShardMembershipReport(
    ulong ShardId, ulong ConfigChangeId, ImmutableArray<ulong> Members)
{
    /// <summary>The <see cref="Members"/> that have no vote; null for none.</summary>
    public ImmutableArray<ulong>? Learners { get; init; }

    /// <summary>Whether the list has a member, and says that it votes.</summary>
    internal bool HasVoter(ulong id) => Members.Contains(id) && Learners?.Contains(id) != true;
}
