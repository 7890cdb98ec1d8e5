using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Records for how long a shard's members have reported no leader. A short time is just an election, but a long time is
/// an outage.
/// </summary>
internal static class LeaderAbsence
{
    /// <summary>
    /// A member that has reported no leader for this long counts as outside its group
    /// (<see cref="Replica.StaysOutside"/>). The time spans three heartbeats in a row.
    /// </summary>
    public const long OutsideAfterMs = 10_000;

    /// <summary>A shard is <see cref="Shard.Leaderless"/> once none of its members has named a leader for this time.</summary>
    public const long LeaderlessAfterMs = 30_000;

    /// <summary>Updates the shard after a member's report of its leader, or of no leader, was recorded.</summary>
    public static void ApplyReport(PlacementDraft draft, Shard shard, ulong reporterId)
    {
        if (draft.FeatureLevel < FeatureLevels.Participation || !shard.Bootstrapped)
        {
            return;
        }

        var reporter = draft.GetReplica(shard, reporterId);
        var updated = shard with { Outsiders = FindOutsiders(reporter) };

        // Leaderless is stored in the shard instead of being computed from the clock, because cached routes are rebuilt
        // only when the shard changes.
        var namesNoLeader = reporter.LeaderView == 0;
        var isLeaderless = namesNoLeader && (shard.Leaderless == true || IsOverdue(draft, updated));
        updated = updated with { Leaderless = isLeaderless ? true : null };
        if (updated != shard)
        {
            draft.Put(updated);
        }
    }

    // Updates the list of outsiders, which are the members whose last report named no leader. Drops those that have
    // left the group or name a leader again, and adds the reporter if it has just become an outsider.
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

    // Whether no replica has named a leader for LeaderlessAfterMs. For a replica that is not an outsider, the time
    // counts from its last heartbeat, because it may have named a leader until it crashed.
    private static bool IsOverdue(PlacementDraft draft, Shard shard) => !draft.GetReplicas(shard).Any(replica =>
        replica.TakesPart || draft.ClockUnixMs - (replica.OutsideSinceUnixMs ?? replica.Worker?.LastHeartbeatUnixMs) < LeaderlessAfterMs);
}
