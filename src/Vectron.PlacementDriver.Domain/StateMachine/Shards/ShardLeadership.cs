using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>Decides which replica counts as a shard's leader.</summary>
/// <remarks>
/// <para>A replica's "view" is the leader that it named in its last heartbeat. Only leaders report a shard's members.
/// So if a replica reports the members, it implicitly names itself as the leader.</para>
/// <para>A view counts only if both the reporter and the reported leader are members. A replica that is being removed
/// is still a member until its removal is reported.</para>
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
/// </remarks>
internal static class ShardLeadership
{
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

        var view = shard.IndexOfMember(reportedLeaderId) >= 0 ? reportedLeaderId : 0;
        SetView(draft, shard, position, view);
        var hasRecordOfMissingLeader = shard.Outsiders is not null || shard.Leaderless is not null;
        if (view == 0 || hasRecordOfMissingLeader)
        {
            LeaderAbsence.ApplyReport(draft, draft.FindShard(shard.Id)!, reporterId);
        }
    }

    /// <summary>Makes room for the view of a replica that is about to be added.</summary>
    public static Shard AddView(Shard shard) => shard.LeaderViews.IsEmpty ? shard : shard with { LeaderViews = shard.LeaderViews.Add(0) };

    /// <summary>Moves the view of a replica that is about to be removed to the end, where a leaving member's view is.</summary>
    public static Shard MoveViewToEnd(Shard shard, ulong workerId)
    {
        var (views, position) = (shard.LeaderViews, shard.Replicas.IndexOf(workerId));
        return views.IsEmpty ? shard : shard with { LeaderViews = views.RemoveAt(position).Add(views[position]) };
    }

    /// <summary>Drops the view of the leaving member.</summary>
    public static Shard RemoveLeavingView(Shard shard) =>
        shard.LeaderViews.IsEmpty ? shard : shard with { LeaderViews = shard.LeaderViews.RemoveAt(shard.Replicas.Length) };

    private static void SetView(PlacementDraft draft, Shard shard, int position, ulong view)
    {
        var views = shard.LeaderViews;
        var previousView = views.IsEmpty ? 0 : views[position];

        // A view that names a new leader is evaluated even if it is unchanged: that leader may be acceptable by now.
        var namesNewLeader = view != 0 && view != shard.LeaderId;
        if (view == previousView && !namesNewLeader)
        {
            return;
        }

        if (view != previousView)
        {
            if (views.IsEmpty)
            {
                // This is the shard's first view. Every member starts with 0, which means no leader.
                views = [.. new ulong[shard.MemberCount]];
            }

            views = views.SetItem(position, view);
            shard = shard with { LeaderViews = views };
            draft.Put(shard);
        }

        if (namesNewLeader && ShouldAccept(draft, shard, view))
        {
            draft.Put(shard with
            {
                LeaderId = view,
                Bootstrapped = true,
                PreferredLeaderId = 0,
                // SentVectors stays true only if the new leader can also send all vectors to the move's target.
                // Skip this check when the target is itself the new leader, because it then already has all entries
                // from the earlier leaders.
                Move = shard.Move is { SentVectors: true } move && move.TargetId != view
                    ? move with { SentVectors = CopyProof.CanSendAllVectors(draft, shard, view) }
                    : shard.Move,
            });

            // The variable shard still holds the values from before the new leader was accepted.
            var endsBootstrapOrTransfer = !shard.Bootstrapped || shard.PreferredLeaderId != 0;
            draft.MarkListsChanged(shard, requiresAction: endsBootstrapOrTransfer);
        }
    }

    private static bool ShouldAccept(PlacementDraft draft, Shard shard, ulong candidateId)
    {
        if (shard.LeaderId == 0 || HasMajority(shard.LeaderViews, candidateId))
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
            votes += view == candidateId ? 1 : 0;
        }

        return votes > views.Length / 2;
    }

    private static bool IsCurrentLeaderStillActive(PlacementDraft draft, Shard shard) =>
        draft.GetReplica(shard, shard.LeaderId) is { ClaimsToLead: true, Worker.Healthy: true };
}
