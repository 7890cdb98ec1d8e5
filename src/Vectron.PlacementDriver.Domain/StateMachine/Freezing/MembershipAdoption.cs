using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>
/// Corrects a shard's members when a freeze ends. A frozen state is outdated, for example because it came from a
/// backup, so it may not know of later moves. The shard therefore adopts the members that its leader has reported.
/// </summary>
internal static class MembershipAdoption
{
    /// <summary>
    /// Whether the reported members match the shard's current replicas, or its replicas before the move in progress.
    /// </summary>
    public static bool MatchesReplicas(Shard shard, ReportedGroup group)
    {
        if (HaveSameIds(group.Members, shard.Replicas))
        {
            return true;
        }

        var earlierMemberships = shard.Move?.Earlier ?? [];
        return earlierMemberships.Any(earlier => HaveSameIds(group.Members, earlier.Replicas));
    }

    /// <summary>
    /// Explains why the reported members cannot be adopted as they are; null if they can. With such an obstacle, the
    /// freeze ends only if the operator forces it.
    /// </summary>
    public static CodedMessage? FindObstacleToAdoption(IPlacementState state, Shard shard, ReportedGroup group)
    {
        foreach (var member in group.Members)
        {
            if (!CanBeMember(state, shard, member))
            {
                var isKnownWorker = state.FindWorker(member) is not null;
                var code = isKnownWorker ? MessageCode.MemberCannotBeOne : MessageCode.MemberNotKnown;
                return code.With(group.Members, member);
            }
        }

        // A group changes by one member at a time, and its size never varies much. So a report is wrong if it lists at
        // least two fewer members than the shard has replicas.
        var missingCount = shard.Replicas.Length - group.Members.Length;
        return missingCount >= 2 ? MessageCode.TooFewMembers.With(group.Members, shard.Replicas) : null;
    }

    /// <summary>
    /// Returns the shard with its reported members, except those that cannot be adopted. If the members change, any
    /// move in progress is dropped, and the shard is unassigned from every worker that is not a member.
    /// </summary>
    public static Shard Adopt(PlacementDraft draft, Shard shard, ReportedGroup group)
    {
        if (MatchesReplicas(shard, group))
        {
            // The members stay. If the state knows of no leader yet, the report supplies the first.
            return shard.Bootstrapped ? shard : shard with { Bootstrapped = true, LeaderId = group.LeaderId };
        }

        var members = GetAdoptableMembers(draft, shard, group);
        if (members.IsEmpty)
        {
            return shard;
        }

        var newFormerHosts = shard.Hosts
            .Where(host => !members.Contains(host))
            .Select(host => CreateFormerHost(draft, host));
        draft.AddHistoryEntry(
            HistorySubject.Move,
            MessageCode.GroupAdopted.With(shard.Id, members, shard.Replicas),
            shardId: shard.Id,
            collection: shard.Collection);

        // If the reported leader could not be adopted, later heartbeats will show who leads.
        var leaderId = members.Contains(group.LeaderId) ? group.LeaderId : members[0];
        return WithNewMembersUnproven(draft, shard, members) with
        {
            Replicas = members,
            Move = null,
            PreferredLeaderId = 0,
            LeaderId = leaderId,
            Bootstrapped = true,
            LeaderViews = [],
            FormerHosts = [.. shard.FormerHosts, .. newFormerHosts],
        };
    }

    // The replicas that stay keep their order, and the new members follow.
    private static ImmutableArray<ulong> GetAdoptableMembers(PlacementDraft draft, Shard shard, ReportedGroup group)
    {
        var stayingIds = shard.Replicas.Where(id => group.Members.Contains(id));
        var newIds = group.Members.Where(id => !shard.Replicas.Contains(id));
        return [.. stayingIds.Concat(newIds).Where(id => CanBeMember(draft, shard, id))];
    }

    private static FormerHost CreateFormerHost(PlacementDraft draft, ulong workerId)
    {
        var raftAddress = draft.FindWorker(workerId)?.RaftAddress ?? "";
        return new FormerHost(workerId, raftAddress, WasMember: true, draft.ClockUnixMs);
    }

    private static Shard WithNewMembersUnproven(PlacementDraft draft, Shard shard, ImmutableArray<ulong> members)
    {
        var updated = shard;
        foreach (var member in members.Where(member => !shard.Replicas.Contains(member)))
        {
            // The removal rules readily give up a newcomer's copy. That is safe here only if a snapshot can rebuild the
            // copy, because the unknown move that added this member may have relied on it.
            var mayBeGivenUpReadily = draft.FindWorker(member)!.HasFullSnapshots;
            updated = draft.CopyRules.WithUnprovenCopy(draft, updated, member, isNewcomer: mayBeGivenUpReadily);
        }

        return updated;
    }

    private static bool CanBeMember(IPlacementState state, Shard shard, ulong workerId)
    {
        // A removed member cannot rejoin, so a report that lists a removed member is outdated or wrong.
        return !shard.IsRemovedMember(workerId)
            && state.FindWorker(workerId) is { IsRetired: false, IsSearchOnly: false };
    }

    private static bool HaveSameIds(ImmutableArray<ulong> left, ImmutableArray<ulong> right) =>
        left.Length == right.Length && left.All(id => right.Contains(id));
}
