using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

// Decides which replicas may be removed. These rules assume that a new replica gets all vectors if the shard's log
// seems too short to have been compacted. That assumption can lose data. The rules exist only so that log entries of
// these levels have the same effect on every node.
//
// The rules ask whether the shard can do without the source's copy. If it cannot, Level3Replacement says whether the
// new replica may be empty. If no proof is required, only a scrub's marks can keep a replica.
//
// A copy that is "recorded as complete" is in the shard's list of complete copies. IsCredible asks for more: it also
// rules out a mark, a lost disk and a recent restart.
internal partial class Level3CopyRules
{
    public override bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null) =>
        Level3Replacement.MayBeEmptyIfAddedNow(state, shard, target);

    /// <summary>Before a move starts: whether it may replace or remove the replica on its source.</summary>
    public override bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target)
    {
        var removesReplica = sourceId != 0;
        if (!removesReplica)
        {
            return true;
        }

        if (!DoMarksAllowRemoval(state, shard, sourceId))
        {
            return false;
        }

        var isRepairOrTrim = kind is MoveKind.Repair or MoveKind.Trim;
        if (isRepairOrTrim && IsDispensable(state, shard, sourceId))
        {
            return true;
        }

        if (kind == MoveKind.Trim && IsLastCopyOfVectors(state, shard, sourceId))
        {
            return false;
        }

        // A trim adds no replacement, but it too is allowed only if a new replica would get all vectors.
        var canAddBeforeSourceLeaves = state.IsLive(shard, sourceId);
        var mayReplacementBeEmpty = canAddBeforeSourceLeaves
            ? Level3Replacement.MayBeEmptyIfAddedNow(state, shard, target)
            : Level3Replacement.MayBeEmptyIfAddedLater(state, shard, target);
        return !mayReplacementBeEmpty;
    }

    /// <summary>
    /// Whether a replica would be kept if its worker went silent, because its replacement might be empty.
    /// </summary>
    public override bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!DoMarksAllowRemoval(state, shard, workerId))
        {
            return true;
        }

        return !IsDispensable(state, shard, workerId)
            && Level3Replacement.MayBeEmptyIfAddedLater(state, shard, target: null);
    }

    /// <summary>During a move: why its source must not leave the shard yet; null if it may.</summary>
    public override CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
    {
        if (move.IsRollBack)
        {
            // The source of a rollback is the replica that the move added. It must stay only if it is the last copy.
            return FindRiskOfLosingLastCopy(state, shard, move);
        }

        if (!DoMarksAllowRemoval(state, shard, move.SourceId))
        {
            return MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id);
        }

        if (FindRiskOfLosingLastCopy(state, shard, move) is { } obstacle)
        {
            return obstacle;
        }

        if (!CopyProof.IsRequired(state) || IsDispensable(state, shard, move.SourceId))
        {
            return null;
        }

        return FindRiskOfEmptyReplacement(state, shard, move);
    }

    public override CodedMessage ExplainWhyKept(IPlacementState state, Shard shard, ulong workerId) =>
        FindMarkObstacle(state, shard, workerId) ?? MessageCode.CopyUnproven.With(shard.Id);

    protected override bool IsKeptForMark(IPlacementState state, Shard shard, ulong workerId) =>
        !DoMarksAllowRemoval(state, shard, workerId);

    private static bool DoMarksAllowRemoval(IPlacementState state, Shard shard, ulong workerId)
    {
        var hasMarkedReplica = shard.FindMarkedReplica() != 0;
        if (!hasMarkedReplica)
        {
            return true;
        }

        var replica = state.GetReplica(shard, workerId);
        if (replica.IsDiskLost)
        {
            return true;
        }

        // Only a marked replica may leave, and only if another replica holds all vectors.
        return replica.IsMarked && state.GetReplicas(shard).Any(other => other.IsCredible);
    }

    // Whether the shard can do without this copy, even if its replacement turns out to be empty.
    private static bool IsDispensable(IPlacementState state, Shard shard, ulong workerId)
    {
        var replica = state.GetReplica(shard, workerId);
        if (replica.IsDiskLost)
        {
            return true;
        }

        var otherCompleteCount = state.GetReplicas(shard).Count(other => other.IsCredible, exceptId: workerId);

        // An initial member that starts late is no longer recorded as complete, but may still have received the whole
        // log. So it does not count as worse while it is offline.
        var isWorseThanAnother = otherCompleteCount > 0
            && !replica.HasDiskAndIsRecordedAsComplete
            && replica is not { IsInitialMember: true, IsLive: false };
        return isWorseThanAnother || otherCompleteCount >= shard.ReplicationFactor;
    }

    // Whether a new replica could get all vectors only from this replica: neither another copy nor the log has them.
    private static bool IsLastCopyOfVectors(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!CopyProof.IsRequired(state) || !state.GetReplica(shard, workerId).HasDiskAndIsRecordedAsComplete)
        {
            return false;
        }

        if (state.GetReplicas(shard).Any(other => other.HasDiskAndIsRecordedAsComplete, exceptId: workerId))
        {
            return false;
        }

        return !Level3Replacement.IsLogWhole(state, shard, CopyEvidence.CompactionStartIndex);
    }

    private static CodedMessage? FindRiskOfLosingLastCopy(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!IsLastCopyOfVectors(state, shard, move.SourceId))
        {
            return null;
        }

        return move.HasTarget
            ? MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id)
            : MessageCode.CopyUnproven.With(shard.Id);
    }

    // The source's copy is still needed, so its replacement must have all vectors, or be expected to get them.
    private static CodedMessage? FindRiskOfEmptyReplacement(IPlacementState state, Shard shard, ShardMove move)
    {
        var hasCompleteTarget = shard.Replicas.Contains(move.TargetId) && state.IsCredible(shard, move.TargetId);
        if (hasCompleteTarget)
        {
            return null;
        }

        // A live source waits for its replacement to become complete. Any other source would leave first.
        if (state.IsLive(shard, move.SourceId) && move.HasTarget)
        {
            return MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id);
        }

        return Level3Replacement.MayBeEmptyIfAddedLater(state, shard, state.FindWorker(move.TargetId))
            ? MessageCode.CopyUnproven.With(shard.Id)
            : null;
    }
}
