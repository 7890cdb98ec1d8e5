using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Predicts, below feature level 4, whether a new replica may be empty. A new replica gets its vectors from the log or,
/// once the log is compacted, from a snapshot that may contain none. Never change these rules.
/// </summary>
internal static class Level3Replacement
{
    /// <summary>
    /// Whether a new replica that is added right now might lack vectors, or might never be proven complete.
    /// </summary>
    public static bool MayBeEmptyIfAddedNow(IPlacementState state, Shard shard, Worker? target)
    {
        if (!MayGetEmptySnapshot(state, shard, target, logIsWholeBelowIndex: CopyEvidence.CompactionStartIndex))
        {
            return false;
        }

        // Equal vector counts can prove the new replica, unless such a proof has already failed for this shard.
        var hasProofFailed = shard.CopyFailedUnixMs is not null;
        var canCountsProve = !hasProofFailed && Level12CountProof.HasReferenceCount(state, shard);
        return !canCountsProve;
    }

    /// <summary>
    /// Whether a new replica that is added only after the source has left might lack vectors. This test is stricter:
    /// the log grows in the meantime, and vector counts cannot be compared before the source leaves.
    /// </summary>
    public static bool MayBeEmptyIfAddedLater(IPlacementState state, Shard shard, Worker? target)
    {
        const ulong SafeReplacementIndex = 50;
        return MayGetEmptySnapshot(state, shard, target, logIsWholeBelowIndex: SafeReplacementIndex);
    }

    private static bool MayGetEmptySnapshot(
        IPlacementState state, Shard shard, Worker? target, ulong logIsWholeBelowIndex)
    {
        // No proof is required if the operator has set trust_replicas, or if the level predates proofs.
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

    /// <summary>Whether a new replica is assumed to find every write in the log.</summary>
    public static bool IsLogWhole(IPlacementState state, Shard shard, ulong logIsWholeBelowIndex)
    {
        var highestIndex = CopyProof.GetHighestAppliedIndex(state, shard);
        var isKnownToBeShort = highestIndex > 0 && highestIndex < logIsWholeBelowIndex;
        return isKnownToBeShort || CopyProof.WasNeverWrittenTo(state, shard);
    }
}
