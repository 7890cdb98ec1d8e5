using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>
/// Decides which replicas may be removed below feature level 4. These rules assume that a new replica gets all vectors
/// if the shard's log seems too short to have been compacted. That assumption can lose data. The rules exist only so
/// that log entries of these levels have the same effect on every node. Never change them.
/// </summary>
internal static class Level3CopyRule
{
    // While a shard's log index is below this value, a new replica can still read the whole log. The value is lower
    // than the compaction threshold, because the log keeps growing between the removal of a silent replica and the
    // addition of its replacement.
    private const ulong SafeReplacementIndex = 50;

    /// <summary>Whether a new replica might lack vectors, or might never be proven complete.</summary>
    public static bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null)
    {
        if (!MayGetEmptySnapshot(state, shard, target, CopyEvidence.CompactionStartIndex))
        {
            return false;
        }

        var canCountsProve = shard.CopyFailedUnixMs is null && CopyProof.HasReferenceVectorCount(state, shard);
        return !canCountsProve;
    }

    // Whether a new replica might get a snapshot without vectors. Reported vector counts are ignored, because they can
    // only be compared after the new replica exists.
    private static bool MayGetEmptySnapshot(IPlacementState state, Shard shard, Worker? target, ulong compactionIndex)
    {
        if (!CopyProof.IsRequired(state))
        {
            return false;
        }

        var highestIndex = CopyProof.GetHighestAppliedIndex(state, shard);
        var hasShortLog = highestIndex > 0 && highestIndex < compactionIndex;
        if (hasShortLog || CopyProof.WasNeverWrittenTo(state, shard))
        {
            return false;
        }

        return !CopyProof.CanSendAllVectors(state, shard, shard.LeaderId) || target is { HasFullSnapshots: false };
    }

    /// <summary>Whether a replica may be replaced by one on another worker.</summary>
    public static bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target) =>
        // A source id of 0 means that the move removes no replica.
        sourceId == 0 || (DoMarksAllowRemoval(state, shard, sourceId) && IsReplaceable(state, shard, kind, sourceId, target));

    /// <summary>
    /// Whether a replica would be kept if its worker went silent, because its replacement might be empty.
    /// </summary>
    public static bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!DoMarksAllowRemoval(state, shard, workerId))
        {
            return true;
        }

        return !IsSafeToRemove(state, shard, workerId)
            && MayGetEmptySnapshot(state, shard, target: null, SafeReplacementIndex);
    }

    /// <summary>Finds the reason why the source of a move must not leave the shard yet; null if it may.</summary>
    public static CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!move.IsRollBack && !DoMarksAllowRemoval(state, shard, move.SourceId))
        {
            return MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id);
        }

        if (IsOnlyCompleteCopy(state, shard, move.SourceId))
        {
            return move.TargetId != 0 ? MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id) : MessageCode.CopyUnproven.With(shard.Id);
        }

        if (!CopyProof.IsRequired(state) || move.IsRollBack || IsSafeToRemove(state, shard, move.SourceId))
        {
            return null;
        }

        if (shard.Replicas.Contains(move.TargetId) && state.IsComplete(shard, move.TargetId))
        {
            return null;
        }

        if (state.IsLive(shard, move.SourceId) && move.TargetId != 0)
        {
            return MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id);
        }

        return MayGetEmptySnapshot(state, shard, state.FindWorker(move.TargetId), SafeReplacementIndex)
            ? MessageCode.CopyUnproven.With(shard.Id)
            : null;
    }

    /// <summary>
    /// While a shard has a marked replica, a replica may be removed in only two cases: its disk is lost, or it is marked
    /// itself and another replica holds all the vectors.
    /// </summary>
    public static bool DoMarksAllowRemoval(IPlacementState state, Shard shard, ulong workerId)
    {
        if (shard.FindMarkedReplica() == 0 || state.GetReplica(shard, workerId).IsDiskLost)
        {
            return true;
        }

        return state.GetReplica(shard, workerId).IsMarked && state.GetReplicas(shard).Any(other => other.IsComplete);
    }

    private static bool IsReplaceable(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target)
    {
        if (kind is MoveKind.Repair or MoveKind.Trim && IsSafeToRemove(state, shard, sourceId))
        {
            return true;
        }

        if (kind == MoveKind.Trim && IsOnlyCompleteCopy(state, shard, sourceId))
        {
            return false;
        }

        return state.IsLive(shard, sourceId)
            ? !NewReplicaMayBeEmpty(state, shard, target)
            : !MayGetEmptySnapshot(state, shard, target, SafeReplacementIndex);
    }

    // A replica can be removed in three cases: (1) its disk is lost; (2) it was never proven complete, and another
    // replica is complete; (3) enough complete replicas remain. Case 2 does not apply to an initial member that is
    // offline. An initial member that starts late no longer counts as complete, but it might still have received the
    // whole log.
    private static bool IsSafeToRemove(IPlacementState state, Shard shard, ulong workerId)
    {
        var otherCompleteCount = 0;
        foreach (var id in shard.Replicas)
        {
            otherCompleteCount += id != workerId && state.IsComplete(shard, id) ? 1 : 0;
        }

        if (state.FindWorker(workerId) is not { IsRetired: false })
        {
            return true;
        }

        var isWorseThanAnother = otherCompleteCount > 0
            && !state.GetReplica(shard, workerId).WasComplete
            && !IsOfflineInitialMember(state, shard, workerId);
        return isWorseThanAnother || otherCompleteCount >= shard.ReplicationFactor;
    }

    // Whether this is the only replica that may hold all vectors. Such a replica is never removed, because any new
    // replica must copy from it. The rule does not apply while the shard's log is too short to have been compacted, or
    // if the shard was never written to.
    private static bool IsOnlyCompleteCopy(IPlacementState state, Shard shard, ulong workerId) => CopyProof.IsRequired(state)
        && state.GetReplica(shard, workerId).WasComplete
        && !state.GetReplicas(shard).Any(other => other.WasComplete, exceptId: workerId)
        && !(CopyProof.GetHighestAppliedIndex(state, shard) is > 0 and < CopyEvidence.CompactionStartIndex)
        && !CopyProof.WasNeverWrittenTo(state, shard);

    private static bool IsOfflineInitialMember(IPlacementState state, Shard shard, ulong workerId) =>
        shard.BootstrapMembers.Contains(workerId) && !state.IsLive(shard, workerId);
}
