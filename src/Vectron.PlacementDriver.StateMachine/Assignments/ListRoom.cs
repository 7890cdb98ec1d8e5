using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>Decides by their <see cref="AssignmentBytes"/> whether the workers' lists have room for a change.</summary>
internal static class ListRoom
{
    // Moves make the entries of their other members longer. They may use most of the reserve that creations leave.
    private const long MaxBytesOfStayingMember = AnswerLimit.ClientBytes - (32 * 1024);

    /// <summary>Finds a worker whose list would become too long with new shards; null if there is none.</summary>
    public static Worker? FindWorkerOverLimit(IPlacementState state, IEnumerable<Shard> newShards) =>
        AssignmentBytes.None.Add(state, newShards, sign: 1).ByWorker
            .Where(added => state.GetListBytes(added.Key) + added.Value > AssignmentListSize.MaxBytes)
            .Select(added => state.FindWorker(added.Key))
            .FirstOrDefault();

    /// <summary>The size of a shard in the list of a worker that a move adds to it.</summary>
    public static long MeasureNewEntry(IPlacementState state, Shard shard, Worker target)
    {
        if (!ReturnRule.GetsOwnNodeId(state, shard, target))
        {
            return AssignmentBytes.MeasureEntry(state, shard);
        }

        // The node id appears in its own field, and as a replica, a member and the leader.
        const int OtherMentions = 3;
        var nodeId = NodeId.Create(shard.Epoch, target.Id);
        return AssignmentBytes.MeasureEntry(state, shard)
            + AssignmentBytes.MeasureNodeId(nodeId)
            + (OtherMentions * AssignmentBytes.CountDigits(nodeId));
    }

    /// <summary>Finds a member that stays in a shard, and whose list cannot grow at all; null for none.</summary>
    public static ulong? FindFullMember(IPlacementState state, Shard shard, ulong sourceId)
    {
        foreach (var id in shard.Replicas)
        {
            if (id != sourceId && state.GetListBytes(id) > MaxBytesOfStayingMember)
            {
                return id;
            }
        }

        return null;
    }
}
