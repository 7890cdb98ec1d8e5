using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>Records for how long a shard's members have named no leader. That tells an outage from an election.</summary>
internal static class LeaderAbsence
{
    /// <summary>After this time without a leader, a member <see cref="Replica.StaysOutside">stays outside</see>: three reports in a row.</summary>
    public const long OutsideAfterMs = 10_000;

    /// <summary>A shard is <see cref="Shard.Leaderless"/> once none of its members has named a leader for this time.</summary>
    public const long LeaderlessAfterMs = 30_000;

    /// <summary>Updates the shard after the view of one of its members was recorded.</summary>
    public static void ApplyReport(PlacementDraft draft, Shard shard, ulong reporterId)
    {
        if (draft.FeatureLevel < FeatureLevels.Participation || !shard.Bootstrapped)
        {
            return;
        }

        var reporter = draft.GetReplica(shard, reporterId);
        var updated = shard with { Outsiders = FindOutsiders(reporter) };

        // Routes are cached until the shard changes, so the end of the wait is stored and not derived from the clock.
        var namesNoLeader = reporter.LeaderView == 0;
        var isLeaderless = namesNoLeader && (shard.Leaderless == true || IsOverdue(draft, updated));
        updated = updated with { Leaderless = isLeaderless ? true : null };
        if (updated != shard)
        {
            draft.Put(updated);
        }
    }

    private static ImmutableArray<Outsider>? FindOutsiders(Replica reporter)
    {
        var shard = reporter.Shard;
        var outsiders = (shard.Outsiders ?? []).RemoveAll(outsider =>
            shard.IndexOfMember(outsider.WorkerId) < 0 || reporter.State.GetReplica(shard, outsider.WorkerId).LeaderView != 0);
        if (reporter is { LeaderView: 0, OutsideSinceUnixMs: null })
        {
            outsiders = outsiders.Add(new Outsider(reporter.WorkerId, reporter.State.ClockUnixMs));
        }

        return outsiders.IsEmpty ? null : outsiders;
    }

    // A member that has crashed may have named a leader up to its last heartbeat.
    private static bool IsOverdue(PlacementDraft draft, Shard shard) => !draft.GetReplicas(shard).Any(replica =>
        replica.TakesPart || draft.ClockUnixMs - (replica.OutsideSinceUnixMs ?? replica.Worker?.LastHeartbeatUnixMs) < LeaderlessAfterMs);
}
