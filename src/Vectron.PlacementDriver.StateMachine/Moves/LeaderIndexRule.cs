using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Keeps a shard from adding a member while its leader reports no applied index. The new member would ignore that
/// leader's snapshot, and stay empty: see <see cref="IgnoredSnapshots"/>.
/// </summary>
internal static class LeaderIndexRule
{
    /// <summary>Explains why a shard may not add a member now; null if it may.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard)
    {
        var leader = state.GetReplica(shard, shard.LeaderId);
        if (!CopyProof.IsRequired(state) || !IgnoredSnapshots.MaySendWithoutIndex(leader))
        {
            return null;
        }

        var code = NeedsWrite(leader) ? MessageCode.LeaderReportsNoIndex : MessageCode.LeaderIndexUnknown;
        return code.With(shard.Id, shard.LeaderId);
    }

    /// <summary>
    /// Explains why a move may not start, or may not remove its dead source; null if it may. A removal waits too if the
    /// shard would need a new member afterwards.
    /// </summary>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard, bool hasTarget)
    {
        var onlyRemovesSurplus = !hasTarget && shard.Replicas.Length > shard.ReplicationFactor;
        return onlyRemovesSurplus ? null : FindObstacle(state, shard);
    }

    /// <summary>Like <see cref="FindObstacle(IPlacementState, Shard, bool)"/>, if only a write ends the wait.</summary>
    public static CodedMessage? FindNeedForWrite(IPlacementState state, Shard shard, bool hasTarget = true) =>
        FindObstacle(state, shard, hasTarget) is { } obstacle && NeedsWrite(state.GetReplica(shard, shard.LeaderId))
            ? obstacle
            : null;

    // Only a write helps a leader that is known to have no index. Any other may still report one.
    private static bool NeedsWrite(in Replica leader) =>
        leader is { ClaimsToLead: true, IsLive: true } && IgnoredSnapshots.HasShownNoIndex(leader);
}
