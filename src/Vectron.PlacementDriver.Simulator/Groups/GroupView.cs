using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>A shard group at one moment.</summary>
/// <param name="Leader">The leader's node id, or 0 if there is none.</param>
/// <param name="Members">The members' Raft addresses, by node id.</param>
/// <param name="ConfigChangeId">Grows with each membership change.</param>
/// <param name="LastWriteIndex">The Raft index of the last write; 0 before the first.</param>
internal sealed record GroupView(
    ulong Leader, ImmutableSortedDictionary<ulong, string> Members, ulong ConfigChangeId, ulong LastWriteIndex)
{
    /// <summary>The members that have no vote.</summary>
    public ImmutableSortedSet<ulong> Learners { get; init; } = [];

    /// <summary>Whether a node is a member with a vote.</summary>
    public bool HasVoter(ulong nodeId) => Members.ContainsKey(nodeId) && !Learners.Contains(nodeId);
}
