using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>Decides which replica counts as a shard's leader.</summary>
/// <remarks>
/// <para>A replica's view is the leader that it last named. A replica that reports the shard's members thereby names
/// itself. Only members can name or be named, including a leaving replica until its removal is reported.</para>
/// <para>Reports carry no Raft term, and a deposed leader may still claim to be the leader for a while, so the latest
/// report alone proves nothing. The following rules are based on Raft's election safety (Ongaro and Ousterhout,
/// section 5.2):</para>
/// <list type="number">
/// <item>The first reported leader is accepted.</item>
/// <item>Another leader is accepted if a majority of the replicas report it.</item>
/// <item>Another leader is also accepted if it claims to be the leader, and the current leader is unhealthy or no
/// longer makes that claim.</item>
/// </list>
/// <para>A leader is kept until another one is accepted: missing reports do not mean that the shard lost its
/// leader.</para>
/// <para><see cref="Shard.LeaderViews"/> has one view for each replica, in the same order, followed by the view of a
/// leaving member. The array is empty until the first report names a leader.</para>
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
            AcceptLeader(draft, shard, view);
        }

        // Start or end the record of how long members have been without a leader.
        var hasRecordOfMissingLeader = shard.Outsiders is not null || shard.Leaderless is not null;
        if (view == NoLeader || hasRecordOfMissingLeader)
        {
            var currentShard = draft.FindShard(shard.Id)!; // AcceptLeader may have changed it.
            LeaderAbsence.ApplyReport(draft, currentShard, reporterId);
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

    private static bool ShouldAccept(PlacementDraft draft, Shard shard, ulong candidateId)
    {
        var isFirstLeader = shard.LeaderId == NoLeader;
        if (isFirstLeader || HasMajority(shard.LeaderViews, candidateId))
        {
            return true;
        }

        return draft.GetReplica(shard, candidateId).ClaimsToLead && !IsCurrentLeaderStillActive(draft, shard);
    }

    private static bool HasMajority(ImmutableArray<ulong> views, ulong candidateId)
    {
        var votes = 0;
        foreach (var view in views)
        {
            if (view == candidateId)
            {
                votes++;
            }
        }

        return votes > views.Length / 2;
    }

    private static bool IsCurrentLeaderStillActive(PlacementDraft draft, Shard shard) =>
        draft.GetReplica(shard, shard.LeaderId) is { ClaimsToLead: true, Worker.Healthy: true };

    private static void AcceptLeader(PlacementDraft draft, Shard shard, ulong leaderId)
    {
        // SentVectors means that every leader so far could send all vectors to the move's target, so the new leader is
        // checked too. A target that becomes the leader needs no check: it has all entries from the earlier leaders.
        var move = shard.Move;
        if (move is { SentVectors: true } && move.TargetId != leaderId)
        {
            move = move with { SentVectors = CopyProof.CanSendAllVectors(draft, shard, leaderId) };
        }

        var endsBootstrap = !shard.Bootstrapped;
        var endsLeadershipTransfer = shard.PreferredLeaderId != NoLeader;
        draft.Put(shard with { LeaderId = leaderId, Bootstrapped = true, PreferredLeaderId = NoLeader, Move = move });
        draft.MarkListsChanged(shard, requiresAction: endsBootstrap || endsLeadershipTransfer);
    }
}
