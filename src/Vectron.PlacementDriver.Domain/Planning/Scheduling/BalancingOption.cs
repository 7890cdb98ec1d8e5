using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>A balancing move that a donor could make.</summary>
/// <param name="Shard">The shard whose replica would move.</param>
/// <param name="Target">The best target for that replica.</param>
/// <param name="TargetRank">How good the target is. Ranks are compared field by field, and the lowest is best.</param>
/// <param name="IsTargetInNeed">Whether the target must get a replica whatever other moves are made.</param>
/// <param name="UsesLastSpare">Whether the shard would have no spare worker afterwards.</param>
/// <param name="IsTargetThrottled">Whether the target must wait for other moves.</param>
/// <param name="MovesLeader">Whether the donor leads the shard.</param>
internal sealed record BalancingOption(
    Shard Shard,
    Candidate Target,
    (int ExcessRank, UInt128 Load, bool IsBusy) TargetRank,
    bool IsTargetInNeed,
    bool UsesLastSpare,
    bool IsTargetThrottled,
    bool MovesLeader)
{
    /// <summary>Whether the option has no drawback, so that the search may stop.</summary>
    public bool IsIdeal => IsTargetInNeed && !UsesLastSpare && !IsTargetThrottled && !MovesLeader;

    public bool IsBetterThan(BalancingOption other)
    {
        if (UsesLastSpare != other.UsesLastSpare)
        {
            return !UsesLastSpare;
        }

        if (TargetRank != other.TargetRank)
        {
            return TargetRank.CompareTo(other.TargetRank) < 0;
        }

        // Moving a follower avoids an election.
        return !MovesLeader && other.MovesLeader;
    }
}
