using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Health;

// How far the replica's copy can be trusted. Each property builds on those above it.
public readonly partial struct Replica
{
    /// <summary>Why the copy may not hold all vectors. A lost disk is not among the reasons.</summary>
    public CopyReason Reason
    {
        get
        {
            if (State.FeatureLevel < FeatureLevels.CopyReasons)
            {
                // This extension property of Level4Records derives the reason from the lists of the earlier levels.
                return this.DerivedReason;
            }

            if (Shard.FindReasonRecord(WorkerId) is { } record)
            {
                return record.Reason;
            }

            // A worker that is not a member yet would join late.
            var isMember = Shard.IndexOfMember(WorkerId) >= 0;
            return isMember ? CopyReason.None : CopyReason.Late;
        }
    }

    // False if the operator has set trust_replicas, or the feature level predates proofs. Only a lost disk or a scrub's
    // mark then counts against a copy.
    private bool IsProofRequired => CopyProof.IsRequired(State);

    /// <summary>Whether the replica holds all vectors of its shard, as far as the driver can tell.</summary>
    public CopyHealth Copy
    {
        get
        {
            if (IsDiskLost || IsMarked)
            {
                return CopyHealth.Incomplete;
            }

            var mayLackVectors = IsProofRequired && Reason > CopyReason.Doubt;
            return mayLackVectors ? CopyHealth.Unverified : CopyHealth.Complete;
        }
    }

    /// <summary>Whether there is evidence against the copy: it is unverified or incomplete.</summary>
    public bool HasEvidence => Copy != CopyHealth.Complete;

    /// <summary>
    /// Whether routes may use the copy: there is no evidence against it. Below feature level 5, a restarted replica
    /// must also wait until the driver knows which writes it missed.
    /// </summary>
    public bool IsComplete => !HasEvidence && !AwaitsLegacyRestartCheck;

    // HasJustRestarted is an extension property of Level4Records.
    private bool AwaitsLegacyRestartCheck => this.HasJustRestarted && IsProofRequired;

    /// <summary>
    /// Whether removals may rely on the copy: it is complete, and there is not even a doubt about it. If no proof is
    /// required, every complete copy counts as proven.
    /// </summary>
    public bool IsProven => IsComplete && (Reason == CopyReason.None || !IsProofRequired);
}
