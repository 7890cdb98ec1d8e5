using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>Decides which replica counts as a shard's leader.</summary>
/// <remarks>
/// A member's view is the leader that it last named. <see cref="Shard.LeaderViews"/> stores the views, and is empty
/// until the first report names a leader. A leader is kept until another one is accepted: missing reports do not mean
/// that the shard lost its leader.
/// </remarks>
internal static class ShardLeadership
{
    private const ulong NoLeader = 0;

    /// <summary>Records a replica's view of its shard.</summary>
    /// <param name="draft">The state, which is updated if the view changes the shard.</param>
    /// <param name="shard">The shard as it is in the draft.</param>
    /// <param name="reporterId">The worker that reports; ignored when it is not a member.</param>
    /// <param name="reportedLeaderId">The reported leader; 0 for none.</param>
    public static void RecordView(PlacementDraft draft, Shard shard, ulong reporterId, ulong reportedLeaderId)
    {
        // The members are the replicas, followed by a leaving replica until its removal is reported.
        // The views are stored in the same order.
        var position = shard.IndexOfMember(reporterId);
        if (position < 0)
        {
            return;
        }

        var namesMember = shard.IndexOfMember(reportedLeaderId) >= 0;
        var view = namesMember ? reportedLeaderId : NoLeader;
        shard = StoreView(draft, shard, position, view);

        // A view that names a new leader is evaluated even if it is unchanged: that leader may be acceptable by now.
        var namesNewLeader = view != NoLeader && view != shard.LeaderId;
        if (namesNewLeader && ShouldAccept(draft, shard, view))
        {
            shard = AcceptLeader(draft, shard, view);
        }

        if (LeaderAbsence.IsAffectedBy(shard, view))
        {
            LeaderAbsence.ApplyReport(draft, shard, reporterId);
        }
    }

    /// <summary>Makes room for the view of a replica that is about to be added.</summary>
    public static Shard AddView(Shard shard) =>
        shard.LeaderViews.IsEmpty ? shard : shard with { LeaderViews = shard.LeaderViews.Add(NoLeader) };

    /// <summary>Moves the view of a replica that is about to be removed to the end, where a leaving member's view is.</summary>
    public static Shard MoveViewToEnd(Shard shard, ulong workerId)
    {
        var views = shard.LeaderViews;
        var position = shard.Replicas.IndexOf(workerId);
        return views.IsEmpty ? shard : shard with { LeaderViews = views.RemoveAt(position).Add(views[position]) };
    }

    /// <summary>Drops the view of the leaving member.</summary>
    public static Shard RemoveLeavingView(Shard shard)
    {
        var views = shard.LeaderViews;
        var leavingPosition = shard.Replicas.Length;
        return views.IsEmpty ? shard : shard with { LeaderViews = views.RemoveAt(leavingPosition) };
    }

    // Returns the shard as it now is in the draft.
    private static Shard StoreView(PlacementDraft draft, Shard shard, int position, ulong view)
    {
        var views = shard.LeaderViews;
        var previousView = views.IsEmpty ? NoLeader : views[position];
        if (view == previousView)
        {
            return shard;
        }

        if (views.IsEmpty)
        {
            views = [.. Enumerable.Repeat(NoLeader, shard.MemberCount)];
        }

        var updated = shard with { LeaderViews = views.SetItem(position, view) };
        draft.Put(updated);
        return updated;
    }

    // Reports carry no Raft term, and a deposed leader may claim to lead for a while. So the latest report alone cannot
    // replace a leader. These rules are based on Raft's election safety (Ongaro and Ousterhout, section 5.2).
    private static bool ShouldAccept(PlacementDraft draft, Shard shard, ulong candidateId)
    {
        var isFirstLeader = shard.LeaderId == NoLeader;
        if (isFirstLeader || IsNamedByMajority(shard, candidateId))
        {
            return true;
        }

        // Without a majority, the candidate's own claim is enough, unless the current leader contradicts it.
        return draft.GetReplica(shard, candidateId).ClaimsToLead && !DoesLeaderUpholdClaim(draft, shard);
    }

    private static bool IsNamedByMajority(Shard shard, ulong candidateId)
    {
        var learnerPosition = shard.IndexOfMember(shard.LearnerId ?? NoLeader);
        var views = learnerPosition < 0 ? shard.LeaderViews : shard.LeaderViews.RemoveAt(learnerPosition);
        return views.AsSpan().Count(candidateId) > views.Length / 2;
    }

    private static bool DoesLeaderUpholdClaim(PlacementDraft draft, Shard shard) =>
        draft.GetReplica(shard, shard.LeaderId) is { ClaimsToLead: true, Worker.Healthy: true };

    // Returns the shard as it now is in the draft.
    private static Shard AcceptLeader(PlacementDraft draft, Shard shard, ulong leaderId)
    {
        var updated = shard with
        {
            LeaderId = leaderId,
            Bootstrapped = true,
            SearchCopiesDueUnixMs = shard.Bootstrapped ? shard.SearchCopiesDueUnixMs : SearchCopies.FindDueTime(draft),

            // Any new leader ends a requested transfer, even if it is not the preferred one.
            PreferredLeaderId = NoLeader,
            Move = MoveEvidence.GetMoveUnderNewLeader(draft, shard, leaderId),
        };
        draft.Put(updated);

        var endsBootstrap = !shard.Bootstrapped;
        var endsLeadershipTransfer = shard.PreferredLeaderId != NoLeader;
        draft.MarkHostListsChanged(shard, requiresAction: endsBootstrap || endsLeadershipTransfer);
        return updated;
    }
}
