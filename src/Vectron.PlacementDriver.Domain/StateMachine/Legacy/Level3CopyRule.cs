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
/// <remarks>
/// A new replica gets its vectors from the log or, once the log is compacted, from a snapshot that may be empty.
/// <para>
/// A copy that is <em>recorded as complete</em> is in the shard's list of complete copies. <c>IsComplete</c> asks for
/// more: it also rules out a mark, a lost disk and a recent restart.
/// </para>
/// </remarks>
internal static class Level3CopyRule
{
    /// <summary>Before a move starts: whether it may replace or remove the replica on its source.</summary>
    public static bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target)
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

        // A live source leaves after its replacement is added. Any other source leaves first.
        // A trim adds no replacement, but must pass the same test.
        var mayReplacementBeEmpty = state.IsLive(shard, sourceId)
            ? NewReplicaMayBeEmpty(state, shard, target)
            : NewReplicaMayBeEmptyIfSourceLeavesFirst(state, shard, target);
        return !mayReplacementBeEmpty;
    }

    /// <summary>
    /// Whether a replica would be kept if its worker went silent, because its replacement might be empty.
    /// </summary>
    public static bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!DoMarksAllowRemoval(state, shard, workerId))
        {
            return true;
        }

        return !IsDispensable(state, shard, workerId)
            && NewReplicaMayBeEmptyIfSourceLeavesFirst(state, shard, target: null);
    }

    /// <summary>During a move: why its source must not leave the shard yet; null if it may.</summary>
    public static CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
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
        var hasCompleteTarget = shard.Replicas.Contains(move.TargetId) && state.IsComplete(shard, move.TargetId);
        if (hasCompleteTarget)
        {
            return null;
        }

        // A live source waits for its replacement to become complete. Any other source would leave first.
        if (state.IsLive(shard, move.SourceId) && move.HasTarget)
        {
            return MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id);
        }

        return NewReplicaMayBeEmptyIfSourceLeavesFirst(state, shard, state.FindWorker(move.TargetId))
            ? MessageCode.CopyUnproven.With(shard.Id)
            : null;
    }

    /// <summary>Whether the marks on a shard's replicas, if there are any, allow one replica to be removed.</summary>
    public static bool DoMarksAllowRemoval(IPlacementState state, Shard shard, ulong workerId)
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
        return replica.IsMarked && state.GetReplicas(shard).Any(other => other.IsComplete);
    }

    // Whether the shard can do without this copy, even if its replacement turns out to be empty.
    private static bool IsDispensable(IPlacementState state, Shard shard, ulong workerId)
    {
        var replica = state.GetReplica(shard, workerId);
        if (replica.IsDiskLost)
        {
            return true;
        }

        var otherCompleteCount = state.GetReplicas(shard).Count(other => other.IsComplete, exceptId: workerId);
        var isWorseThanAnother = otherCompleteCount > 0 && !MayHoldAllVectors(replica);
        return isWorseThanAnother || otherCompleteCount >= shard.ReplicationFactor;
    }

    private static bool MayHoldAllVectors(in Replica replica)
    {
        if (replica.HasDiskAndIsRecordedAsComplete)
        {
            return true;
        }

        // An initial member that starts late no longer counts as complete, but may still have received the whole log.
        // So an initial member is kept while it is offline.
        return replica is { IsInitialMember: true, IsLive: false };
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

        return !IsLogWhole(state, shard, CopyEvidence.CompactionStartIndex);
    }

    /// <summary>
    /// Whether a new replica that is added right now might lack vectors, or might never be proven complete.
    /// </summary>
    public static bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null)
    {
        if (!MayGetEmptySnapshot(state, shard, target, logIsWholeBelowIndex: CopyEvidence.CompactionStartIndex))
        {
            return false;
        }

        // Equal vector counts can prove the new replica, unless such a proof has already failed for this shard.
        var hasProofFailed = shard.CopyFailedUnixMs is not null;
        var canCountsProve = !hasProofFailed && CopyProof.HasReferenceVectorCount(state, shard);
        return !canCountsProve;
    }

    // If the source leaves first, the new replica is added only later, and the test is stricter in two ways. The log
    // must be shorter, because it grows in the meantime. Vector counts cannot help, because they can only be compared
    // once the new replica exists.
    private static bool NewReplicaMayBeEmptyIfSourceLeavesFirst(IPlacementState state, Shard shard, Worker? target)
    {
        const ulong SafeReplacementIndex = 50;
        return MayGetEmptySnapshot(state, shard, target, logIsWholeBelowIndex: SafeReplacementIndex);
    }

    private static bool MayGetEmptySnapshot(
        IPlacementState state, Shard shard, Worker? target, ulong logIsWholeBelowIndex)
    {
        if (!CopyProof.IsRequired(state))
        {
            return false;
        }

        if (IsLogWhole(state, shard, logIsWholeBelowIndex))
        {
            return false;
        }

        // Without a given target, only the leader's side of the snapshot is checked.
        var targetLacksFullSnapshots = target is { HasFullSnapshots: false };
        return !CopyProof.CanSendAllVectors(state, shard, shard.LeaderId) || targetLacksFullSnapshots;
    }

    // Whether a new replica is assumed to find every write in the log.
    private static bool IsLogWhole(IPlacementState state, Shard shard, ulong logIsWholeBelowIndex)
    {
        var highestIndex = CopyProof.GetHighestAppliedIndex(state, shard);
        var isKnownToBeShort = highestIndex > 0 && highestIndex < logIsWholeBelowIndex;
        return isKnownToBeShort || CopyProof.WasNeverWrittenTo(state, shard);
    }
}
