using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Decides when to take an extra backup between two scheduled backups. An extra backup is due shortly after the set of
/// workers or the placement of a shard has changed.
/// </summary>
internal sealed class ExtraBackupTrigger(TimeSpan backupInterval, TimeProvider time)
{
    // Extra backups wait so that the node spends at most a twentieth of its time on backups.
    private const int TimeShareDivisor = 20;

    // Changes come in bursts, and one backup should cover a burst.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

    // If scheduled backups are at least this frequent, no extra backups are taken.
    private static readonly TimeSpan SufficientInterval = TimeSpan.FromSeconds(30);

    private readonly long startTimestamp = time.GetTimestamp();
    private PlacementSnapshot? lastState;

    // When the oldest change that no backup contains was noticed; null if there is no such change.
    private TimeSpan? unsavedSince;

    private TimeSpan pauseEnd;

    private TimeSpan Now => time.GetElapsedTime(startTimestamp);

    /// <summary>Looks for changes since the last call, and returns whether an extra backup is due.</summary>
    public bool Check(PlacementSnapshot state)
    {
        if (lastState is null || backupInterval <= SufficientInterval)
        {
            return false;
        }

        if (unsavedSince is null && HasChanged(lastState, state))
        {
            unsavedSince = Now;
        }

        lastState = state;
        if (state.Freeze is not null || unsavedSince is null)
        {
            return false;
        }

        return Now >= unsavedSince + Delay && Now >= pauseEnd;
    }

    /// <summary>
    /// Sets the baseline for finding changes. If no backup contains this state, it counts as a change itself.
    /// </summary>
    public void Reset(PlacementSnapshot state, bool isSaved) =>
        (lastState, unsavedSince) = (state, isSaved ? null : Now);

    /// <summary>
    /// Postpones the next extra backup in proportion to the duration of a backup that has just ended. Scheduled and
    /// failed backups count too.
    /// </summary>
    public void PauseAfter(TimeSpan duration)
    {
        // Each backup reserves TimeShareDivisor times its duration. The reserved time begins when the backup began, or
        // when the previous pause ends if that is later.
        var backupStart = Now - duration;
        var reservedFrom = pauseEnd > backupStart ? pauseEnd : backupStart;
        var end = reservedFrom + (duration * TimeShareDivisor);

        // The pause lasts at most one backup interval. Otherwise a volume that hung for hours would prevent extra
        // backups for days.
        pauseEnd = end - Now < backupInterval ? end : Now + backupInterval;
    }

    // Looks for workers that were added, removed or retired, and for shards whose placement differs. An added or
    // removed worker is null on one side, so comparing IsRetired finds that worker too. Collections need no check,
    // because creating or deleting a collection also changes its shards.
    private static bool HasChanged(PlacementSnapshot before, PlacementSnapshot after) =>
        after.Workers.FindChangesSince(before.Workers).Any(pair => pair.Before?.IsRetired != pair.After?.IsRetired)
        || after.Shards.FindChangesSince(before.Shards).Any(pair => !HasSamePlacement(pair.Before, pair.After));

    private static bool HasSamePlacement(Shard? before, Shard? after) => before is not null && after is not null
        && (before.Epoch, before.Retiring, before.IsForming) == (after.Epoch, after.Retiring, after.IsForming)
        && before.Hosts.SequenceEqual(after.Hosts);
}
