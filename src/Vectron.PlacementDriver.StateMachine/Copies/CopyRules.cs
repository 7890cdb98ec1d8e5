using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Today's rules for copies, as far as old clusters had different ones. <c>state.CopyRules</c> returns the rules that
/// apply to a state. The subclasses in <c>Legacy/</c> replace some of them, and matter only for old clusters.
/// </summary>
/// <remarks>
/// This file says how far a copy is trusted. The other parts record trust, handle events, and decide on removals.
/// A method that a member only forwards to must have no other caller, or old log entries would change their effect.
/// </remarks>
internal partial class CopyRules
{
    /// <summary>Creates the rules, which have no state.</summary>
    protected CopyRules()
    {
    }

    /// <summary>Today's rules.</summary>
    public static CopyRules Current { get; } = new();

    /// <summary>Whether replicas have to be proven at all.</summary>
    public virtual bool IsProofRequired(IPlacementState state) => !state.Settings.TrustsReplicas;

    /// <inheritdoc cref="Replica.Reason"/>
    public virtual CopyReason GetReason(in Replica replica)
    {
        if (replica.Shard.FindReasonRecord(replica.WorkerId) is { } record)
        {
            return record.Reason;
        }

        // A worker that is not a member yet would join late.
        var isMember = replica.Shard.IndexOfMember(replica.WorkerId) >= 0;
        return isMember ? CopyReason.None : CopyReason.Late;
    }

    /// <inheritdoc cref="Replica.IsCredible"/>
    public virtual bool IsCredible(in Replica replica) => !replica.HasEvidence;

    /// <summary>Whether a copy that has its disk is credible, regardless of <c>trust_replicas</c>.</summary>
    public virtual bool IsCredibleIgnoringTrustSetting(in Replica replica) =>
        replica.Reason is CopyReason.None or CopyReason.Doubt;

    /// <inheritdoc cref="Legacy.Level12CountProof.FindCount"/>
    public virtual long? GetVectorCount(Worker worker, Shard shard) =>
        worker.CountVectors(shard.Id) is > 0 and var count ? count : null;
}
