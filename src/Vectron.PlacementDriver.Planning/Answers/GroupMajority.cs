using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>
/// Finds out whether some replicas are a majority of a shard's group. A membership change that has begun may take
/// effect at any moment, so the group is counted twice: with and without the member that joins or leaves.
/// </summary>
internal static class GroupMajority
{
    /// <summary>Whether the selected replicas are a majority in at least one of the two counts.</summary>
    public static bool IsPossible(PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> isSelected)
    {
        var hasMajority = Evaluate(snapshot, shard, isSelected);
        return hasMajority.WithChangingMember || hasMajority.WithoutChangingMember;
    }

    /// <summary>Whether the selected replicas are a majority in both counts.</summary>
    public static bool IsCertain(PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> isSelected)
    {
        var hasMajority = Evaluate(snapshot, shard, isSelected);
        return hasMajority.WithChangingMember && hasMajority.WithoutChangingMember;
    }

    private static (bool WithChangingMember, bool WithoutChangingMember) Evaluate(
        PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> isSelected)
    {
        // A learner is promoted only while a majority of the larger group can be relied on.
        if (shard.LearnerId is not null)
        {
            var hasMajorityOfVoters = snapshot.IsMajority(shard, isSelected);
            return (WithChangingMember: hasMajorityOfVoters, WithoutChangingMember: hasMajorityOfVoters);
        }

        var changingId = shard.Move switch
        {
            { Phase: MovePhase.Adding } move => move.TargetId,

            // A repair that removes first is about to leave the group without a voter to spare.
            { } move when RepairMoves.OnlyRemoves(move) => move.SourceId,
            _ => shard.LeavingWorkerId,
        };
        var hasChangingMember = changingId != 0;
        if (!hasChangingMember)
        {
            var hasMajority = snapshot.GetReplicas(shard).Count(isSelected) > shard.MemberCount / 2;
            return (WithChangingMember: hasMajority, WithoutChangingMember: hasMajority);
        }

        // MemberCount includes the member that joins or leaves.
        var otherMemberCount = shard.MemberCount - 1;
        var otherSelectedCount = snapshot.GetReplicas(shard).Count(isSelected, exceptId: changingId);
        var changingReplica = snapshot.GetReplica(shard, changingId);
        var selectedCount = isSelected(changingReplica) ? otherSelectedCount + 1 : otherSelectedCount;
        return (
            WithChangingMember: selectedCount > shard.MemberCount / 2,
            WithoutChangingMember: otherSelectedCount > otherMemberCount / 2);
    }
}
