using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// Records for how long a shard's members have reported no leader. A short time is just an election, but a long time is
/// an outage.
/// </summary>
internal static class LeaderAbsence
{
    /// <summary>
    /// An outsider is a member whose last report named no leader. After this time, which spans three heartbeats in a
    /// row, it counts as staying outside its group. <see cref="Replica.StaysOutside"/> applies this limit.
    /// </summary>
    public const long OutsideAfterMs = 10_000;

    /// <summary>A shard is <see cref="Shard.Leaderless"/> once none of its members has named a leader for this time.</summary>
    public const long LeaderlessAfterMs = 30_000;

    /// <summary>Whether a member's view, which is 0 for no leader, calls for <see cref="ApplyReport"/>.</summary>
    public static bool IsAffectedBy(Shard shard, ulong view)
    {
        // A view without a leader may start a record. Any view may update an existing record.
        var hasRecordOfMissingLeader = shard.Outsiders is not null || shard.Leaderless is not null;
        return view == 0 || hasRecordOfMissingLeader;
    }

    /// <summary>Updates the shard after a member's report of its leader, or of no leader, was recorded.</summary>
    public static void ApplyReport(PlacementDraft draft, Shard shard, ulong reporterId)
    {
        if (draft.FeatureLevel < Level5.Participation || !shard.Bootstrapped)
        {
            return;
        }

        var reporter = draft.GetReplica(shard, reporterId);
        var reporterNamesLeader = NamesLeader(reporter);
        var outsiders = ComputeOutsiders(reporter, reporterNamesLeader);
        var updated = Nullable.Equals(outsiders, shard.Outsiders) ? shard : shard with { Outsiders = outsiders };

        // Leaderless is stored in the shard instead of being computed from the clock, because cached routes are rebuilt
        // only when the shard changes. False is stored as null, which snapshots leave out.
        var isLeaderless = !reporterNamesLeader && HasLongBeenWithoutLeader(draft, updated);
        bool? leaderless = isLeaderless ? true : null;
        if (leaderless != shard.Leaderless)
        {
            draft.Put(updated with { Leaderless = leaderless });
        }
        else if (!ReferenceEquals(updated, shard))
        {
            draft.Put(updated);
        }
    }

    // Returns the shard's outsiders after the report; null if there are none.
    private static ImmutableArray<Outsider>? ComputeOutsiders(in Replica reporter, bool reporterNamesLeader)
    {
        var outsiders = reporter.Shard.Outsiders ?? [];
        for (var i = outsiders.Length - 1; i >= 0; i--)
        {
            if (IsNoLongerOutsider(reporter.State, reporter.Shard, outsiders[i]))
            {
                outsiders = outsiders.RemoveAt(i);
            }
        }

        var isNewOutsider = !reporterNamesLeader && !IsRecordedAsOutsider(reporter);
        if (isNewOutsider)
        {
            outsiders = outsiders.Add(new Outsider(reporter.WorkerId, reporter.State.ClockUnixMs));
        }

        return outsiders.IsEmpty ? null : outsiders;
    }

    private static bool IsNoLongerOutsider(IPlacementState state, Shard shard, Outsider outsider)
    {
        var hasLeftGroup = shard.IndexOfMember(outsider.WorkerId) < 0;
        return hasLeftGroup || NamesLeader(state.GetReplica(shard, outsider.WorkerId));
    }

    private static bool NamesLeader(Replica replica) => replica.LeaderView != 0;

    private static bool IsRecordedAsOutsider(Replica replica) => replica.OutsideSinceUnixMs is not null;

    private static bool HasLongBeenWithoutLeader(PlacementDraft draft, Shard shard)
    {
        // A shard stays leaderless until a report names a leader.
        if (shard.Leaderless == true)
        {
            return true;
        }

        return !draft.GetReplicas(shard).Any(MayHaveSeenLeaderRecently);
    }

    private static bool MayHaveSeenLeaderRecently(Replica replica)
    {
        if (replica.TakesPart)
        {
            return true;
        }

        var nowUnixMs = replica.State.ClockUnixMs;
        if (replica.OutsideSinceUnixMs is { } outsideSinceUnixMs)
        {
            return nowUnixMs - outsideSinceUnixMs < LeaderlessAfterMs;
        }

        // The replica takes no part, but has not reported the loss of its leader: its worker may be silent, for
        // example. It may have seen a leader until the worker's last heartbeat.
        return replica.Worker is { } worker && nowUnixMs - worker.LastHeartbeatUnixMs < LeaderlessAfterMs;
    }
}
