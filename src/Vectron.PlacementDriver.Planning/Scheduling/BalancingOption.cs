using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>A balancing move that <see cref="BalancingSearch"/> compares with others from the same source.</summary>
/// <param name="Shard">The shard whose replica would move.</param>
/// <param name="Target">The best target for that replica.</param>
/// <param name="TargetRank">How good the target is; the lowest rank is the best.</param>
/// <param name="IsTargetInNeed">Whether balance cannot be reached unless this target gets a replica.</param>
/// <param name="KeepsSpare">Whether the shard would still have a spare worker afterwards.</param>
/// <param name="IsTargetThrottled">Whether the target must wait, for a move limit or for disk space.</param>
/// <param name="MovesLeader">Whether the source leads the shard.</param>
internal sealed record BalancingOption(
    Shard Shard,
    Candidate Target,
    TargetRank TargetRank,
    bool IsTargetInNeed,
    bool KeepsSpare,
    bool IsTargetThrottled,
    bool MovesLeader)
{
    /// <summary>
    /// Whether the search need not look at further shards. An option that it found earlier may still be better.
    /// </summary>
    public bool IsGoodEnough => IsTargetInNeed && KeepsSpare && !IsTargetThrottled && !MovesLeader;

    public bool IsBetterThan(BalancingOption other)
    {
        if (KeepsSpare != other.KeepsSpare)
        {
            return KeepsSpare;
        }

        if (TargetRank != other.TargetRank)
        {
            return TargetRank.CompareTo(other.TargetRank) < 0;
        }

        // Moving a follower avoids an election.
        return !MovesLeader && other.MovesLeader;
    }
}
