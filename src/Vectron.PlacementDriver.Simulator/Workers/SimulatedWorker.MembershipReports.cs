using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker reports the members of the groups that it leads.</summary>
internal sealed partial class SimulatedWorker
{
    private ImmutableArray<ShardMembershipInfo> unsentMemberships = [];

    // When this process last collected at least one membership; null if it never has.
    private DateTimeOffset? membershipCollectedAt;

    private void ReportMembership(HeartbeatRequest heartbeat, DateTimeOffset now)
    {
        heartbeat.ShardMembership.AddRange(CollectMembership(TakeOwedReports()));
        if (IsTimeToCollectMembership(now))
        {
            unsentMemberships = CollectMembership(runningReplicas.Keys);
            if (!unsentMemberships.IsEmpty)
            {
                membershipCollectedAt = now;
            }

            if (Profile.ReportsMembershipLate)
            {
                // Keep the memberships for the next heartbeat.
                return;
            }
        }

        heartbeat.ShardMembership.AddRange(unsentMemberships);
        unsentMemberships = [];
    }

    private bool IsTimeToCollectMembership(DateTimeOffset now) =>
        membershipCollectedAt is null || now - membershipCollectedAt.Value >= Profile.MembershipReportInterval;

    private ImmutableArray<ShardMembershipInfo> CollectMembership(IEnumerable<ulong> shardIds)
    {
        var memberships = ImmutableArray.CreateBuilder<ShardMembershipInfo>();
        foreach (var shardId in shardIds)
        {
            var group = FindGroupIfLeader(shardId);
            if (group is not null && !groups.IsHanging(shardId, Id))
            {
                memberships.Add(new ShardMembershipInfo
                {
                    ShardId = shardId,
                    ConfigChangeId = group.ConfigChangeId,
                    NodeIds = { group.Members.Keys.Where(group.HasVoter) },
                    LearnerIds = { group.Learners },
                });
            }
        }

        return memberships.ToImmutable();
    }

    private void ForgetMembershipReports()
    {
        unsentMemberships = [];
        membershipCollectedAt = null;
        owedReportsByShardId.Clear();
    }
}
