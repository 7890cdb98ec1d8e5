using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

// How far the replica's copy can be trusted. Each property builds on those above it.
public readonly partial struct Replica
{
    /// <summary>Why the copy may not hold all vectors. A lost disk is not among the reasons.</summary>
    public CopyReason Reason => State.CopyRules.GetReason(this);

    // False if the operator has set trust_replicas. Only a lost disk or a scrub's mark then counts against a copy.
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
            return mayLackVectors ? CopyHealth.Unverified : CopyHealth.Credible;
        }
    }

    /// <summary>Whether there is evidence against the copy: it is unverified or incomplete.</summary>
    public bool HasEvidence => Copy != CopyHealth.Credible;

    /// <summary>Whether routes may use the copy: there is no evidence against it.</summary>
    public bool IsCredible => State.CopyRules.IsCredible(this);

    /// <summary>
    /// Whether removals may rely on the copy: it is credible, and there is not even a doubt about it. If no proof is
    /// required, every credible copy counts as proven.
    /// </summary>
    public bool IsProven => IsCredible && (Reason == CopyReason.None || !IsProofRequired);
}
