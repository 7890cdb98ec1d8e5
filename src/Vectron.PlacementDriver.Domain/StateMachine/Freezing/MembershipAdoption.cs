using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Freezing;

/// <summary>Updates an outdated shard with the members that its leader reported.</summary>
internal static class MembershipAdoption
{
    /// <summary>
    /// Whether the reported members match the shard's current replicas, or its replicas before the move in progress.
    /// </summary>
    public static bool MatchesReplicas(Shard shard, ReportedGroup group) =>
        HaveSameIds(group.Members, shard.Replicas)
        || (shard.Move?.Earlier ?? []).Any(earlier => HaveSameIds(group.Members, earlier.Replicas));

    /// <summary>Explains why the reported members cannot be adopted; null if they can.</summary>
    public static CodedMessage? FindObstacleToAdoption(IPlacementState state, Shard shard, ReportedGroup group)
    {
        foreach (var member in group.Members)
        {
            if (!CanBeMember(state, shard, member))
            {
                // The reported member is an unknown worker, or a worker that must not hold a replica of this shard.
                return (state.FindWorker(member) is null ? MessageCode.MemberNotKnown : MessageCode.MemberCannotBeOne)
                    .With(group.Members, member);
            }
        }

        // A group changes by one member at a time, and its size never varies much. So a report is wrong if it lists at
        // least two fewer members than the shard has replicas.
        return group.Members.Length < shard.Replicas.Length - 1
            ? MessageCode.TooFewMembers.With(group.Members, shard.Replicas)
            : null;
    }

    /// <summary>
    /// Returns the shard with its reported members, except those that cannot be adopted. If the members change, any
    /// move in progress is dropped, and the shard is unassigned from every worker that is not a member.
    /// </summary>
    public static Shard Adopt(PlacementDraft draft, Shard shard, ReportedGroup group)
    {
        if (MatchesReplicas(shard, group))
        {
            return shard.Bootstrapped ? shard : shard with { Bootstrapped = true, LeaderId = group.LeaderId };
        }

        ImmutableArray<ulong> members =
        [
            .. shard.Replicas.Where(replica => group.Members.Contains(replica) && CanBeMember(draft, shard, replica)),
            .. group.Members.Where(member => !shard.Replicas.Contains(member) && CanBeMember(draft, shard, member)),
        ];
        if (members.IsEmpty)
        {
            return shard;
        }

        var newFormerHosts = shard.Hosts
            .Where(host => !members.Contains(host))
            .Select(host => new FormerHost(host, draft.FindWorker(host)?.RaftAddress ?? "", WasMember: true, draft.ClockUnixMs));
        draft.AddHistoryEntry(
            HistorySubject.Move,
            MessageCode.GroupAdopted.With(shard.Id, members, shard.Replicas),
            shardId: shard.Id,
            collection: shard.Collection);

        // An adopted member's copy is not proven to hold all vectors. If its worker has full snapshots, the copy can be
        // made again, so it is recorded as a newcomer, which may be removed. Any other adopted member stays until the
        // shard's copies are confirmed, because the lost state may have relied on its copy.
        var adopted = shard;
        foreach (var member in members.Where(member => !shard.Replicas.Contains(member)))
        {
            adopted = adopted.WithNewReplica(draft, member, isNewcomer: draft.FindWorker(member)!.HasFullSnapshots);
        }

        return adopted with
        {
            Replicas = members,
            Move = null,
            PreferredLeaderId = 0,
            // If the reported leader could not be adopted, later heartbeats will show who leads.
            LeaderId = members.Contains(group.LeaderId) ? group.LeaderId : members[0],
            Bootstrapped = true,
            LeaderViews = [],
            FormerHosts = [.. shard.FormerHosts, .. newFormerHosts],
        };
    }

    // A removed member cannot rejoin, so a report that lists a removed member is outdated or wrong.
    private static bool CanBeMember(IPlacementState state, Shard shard, ulong workerId) =>
        !shard.WasMember(workerId) && state.FindWorker(workerId) is { IsRetired: false, IsSearchOnly: false };

    private static bool HaveSameIds(ImmutableArray<ulong> left, ImmutableArray<ulong> right) =>
        left.Length == right.Length && left.All(id => right.Contains(id));
}
