using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Decides when a copy is <em>proven</em> to hold all vectors, which clears the reason to distrust it
/// (<see cref="CopyReason"/>). Proof is needed because many workers write Raft snapshots without vectors, and a member
/// that gets such a snapshot still reports the right index. Only an operator can clear a scrub's mark.
/// </summary>
/// <remarks>
/// A proof comes from the snapshots that a move sent, from the fact that the shard was never written to, or from a
/// scrub (<see cref="ScrubProof"/>).
/// </remarks>
internal static partial class CopyProof
{
    /// <inheritdoc cref="CopyRules.IsProofRequired"/>
    public static bool IsRequired(IPlacementState state) => state.CopyRules.IsProofRequired(state);

    /// <summary>Proves a replica that has caught up, if its move sent it all vectors. Returns the shard.</summary>
    public static Shard ProveIfPossible(in Replica replica)
    {
        if (!IsProvable(replica))
        {
            return replica.Shard;
        }

        if (IsProvenByMove(replica) || Level12CountProof.Proves(replica))
        {
            // CopyFailedUnixMs tells plans that this shard's new replicas fail to get a proof. That is no longer true.
            return replica.Shard.WithProof(replica.State, replica.WorkerId) with { CopyFailedUnixMs = null };
        }

        return replica.Shard;
    }

    // Whether the copy has a reason that a proof would clear: any reason but a scrub's mark.
    private static bool IsProvable(in Replica replica) =>
        IsRequired(replica.State) && replica.Reason != CopyReason.None && !replica.IsMarked;

    // A copy that sent the snapshots may have been distrusted since. So the shard must still have a copy without a
    // reason, even if that copy's disk is now lost.
    private static bool IsProvenByMove(in Replica target) =>
        target.WasSentFullSnapshots && !AwaitsIndex(target) && HasCopyWithoutReason(target.State, target.Shard);

    /// <summary>
    /// Whether a move's target has yet to show that it has loaded its snapshot. It would report the sender's index.
    /// </summary>
    public static bool AwaitsIndex(in Replica target) =>
        target is { WasSentFullSnapshots: true, ReportsIndex: false }
        && IsRequired(target.State)
        && IgnoredSnapshots.IsIndexRequired(target.State, target.Shard);

    private static bool HasCopyWithoutReason(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica.Reason == CopyReason.None);

    /// <summary>
    /// Tries to prove a running replica that has just reported. If the report shows that the shard was never written
    /// to, it proves other members too. Returns the updated shard.
    /// </summary>
    public static Shard ApplyReport(in Replica reporter)
    {
        var state = reporter.State;
        var shard = ProveIfPossible(reporter);

        // The reporter's own index is the quickest test, and settles it for almost every shard.
        var reportShowsNoWrite =
            reporter.AppliedIndex == 0 && WouldKnowOfAnyWrite(reporter) && GetHighestAppliedIndex(state, shard) == 0;
        return reportShowsNoWrite ? ProveMembersOfUnwrittenShard(state, shard) : shard;
    }

    // No member can have missed a vector, so every unmarked member that is in contact with the group is proven.
    private static Shard ProveMembersOfUnwrittenShard(IPlacementState state, Shard shard)
    {
        foreach (var replica in state.GetReplicas(shard))
        {
            // A replica that names a leader is in contact with its group.
            var isInContact = replica is { IsLive: true, LeaderView: not 0 };

            // In the Adding phase, the leader has not yet reported the move's target as a member.
            var isBeingAdded = replica.IsCatchingUp && shard.Move!.Phase == MovePhase.Adding;
            if (isInContact && !isBeingAdded && IsProvable(replica))
            {
                shard = shard.WithProof(state, replica.WorkerId);
            }
        }

        return shard;
    }

    /// <summary>Whether a scrub that finds nothing wrong with a copy clears its reason.</summary>
    public static bool CanScrubProve(in Replica replica) => replica.Reason switch
    {
        CopyReason.Doubt => true,
        CopyReason.Late or CopyReason.Gap =>
            replica.Shard.Replicas.Length > 1 && HaveAllFullSnapshots(replica.State, replica.Shard),
        _ => false,
    };
}
