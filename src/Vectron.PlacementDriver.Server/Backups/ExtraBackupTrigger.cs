using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Decides when to take an extra backup between two scheduled backups. An extra backup is due shortly after the set of
/// workers, a shard's placement or marks, a collection's rules or delete protection, or the revocations have
/// changed.
/// </summary>
internal sealed class ExtraBackupTrigger(TimeSpan backupInterval, TimeProvider time)
{
    // Extra backups wait so that the node spends at most a twentieth of its time on backups.
    private const int TimeShareDivisor = 20;

    /// <summary>Changes come in bursts, and one backup should cover a burst.</summary>
    public static readonly TimeSpan BurstDelay = TimeSpan.FromSeconds(15);

    // If scheduled backups are at least this frequent, no extra backups are taken.
    private static readonly TimeSpan SufficientInterval = TimeSpan.FromSeconds(30);

    // Each point in time below is a TimeSpan since this moment.
    private readonly long startTimestamp = time.GetTimestamp();

    // The state that the next state is compared with; null until the first Reset.
    private PlacementSnapshot? lastState;

    // When the oldest change that no backup contains was noticed; null if there is no such change.
    private TimeSpan? unsavedSince;

    // The end of the pause that keeps backups within their share of the time. Only PauseAfter moves it.
    private TimeSpan pauseEnd;

    private TimeSpan Now => time.GetElapsedTime(startTimestamp);

    private bool IsDisabled => backupInterval <= SufficientInterval;

    /// <summary>Compares a state with the previous state, and notes the time of the first unsaved change.</summary>
    public void NoteChanges(PlacementSnapshot state)
    {
        if (lastState is null || IsDisabled)
        {
            return;
        }

        if (unsavedSince is null && HasChanged(lastState, state))
        {
            unsavedSince = Now;
        }

        lastState = state;
    }

    /// <summary>Whether the changes that were noted so far call for an extra backup now.</summary>
    public bool IsDue()
    {
        // A frozen state is probably outdated, so it is not backed up.
        var isFrozen = lastState is { Freeze: not null };
        if (IsDisabled || isFrozen)
        {
            return false;
        }

        if (unsavedSince is not { } firstChangeTime)
        {
            return false;
        }

        var isDelayOver = Now >= firstChangeTime + BurstDelay;
        return isDelayOver && Now >= pauseEnd;
    }

    /// <summary>
    /// Sets the baseline for finding changes. If no backup contains this state, it counts as a change itself.
    /// </summary>
    public void Reset(PlacementSnapshot state, bool isSaved)
    {
        lastState = state;
        unsavedSince = isSaved ? null : Now;
    }

    /// <summary>
    /// Postpones the next extra backup in proportion to the duration of a backup that has just ended. Scheduled and
    /// failed backups count too.
    /// </summary>
    public void PauseAfter(TimeSpan duration)
    {
        // A backup that began during an earlier pause extends that pause.
        var backupStart = Now - duration;
        var beganDuringPause = backupStart < pauseEnd;
        var reservedFrom = beganDuringPause ? pauseEnd : backupStart;

        // For example, a backup that took 2 s reserves 40 s, including those 2 s.
        var reservedUntil = reservedFrom + (duration * TimeShareDivisor);

        // The pause lasts at most one backup interval. Otherwise a volume that hung for hours would prevent extra
        // backups for days.
        var latestEnd = Now + backupInterval;
        pauseEnd = reservedUntil < latestEnd ? reservedUntil : latestEnd;
    }

    private static bool HasChanged(PlacementSnapshot before, PlacementSnapshot after) =>
        after.Workers.FindChangesSince(before.Workers).Any(ChangesWorkerSet)
        || after.Shards.FindChangesSince(before.Shards).Any(ChangesPlacementOrMarks)
        || HasCollectionChanged(before, after)
        || before.PoolMembers != after.PoolMembers
        || !(before.Revocations ?? []).SequenceEqual(after.Revocations ?? []);

    // A collection's routes, its creation and its deletion need no check, because they also change its shards.
    private static bool HasCollectionChanged(PlacementSnapshot before, PlacementSnapshot after)
    {
        if (ReferenceEquals(before.Collections, after.Collections))
        {
            return false;
        }

        return after.Collections.Values.Any(collection =>
            before.FindCollection(collection.Name) is { } former
            && former with { Routes = collection.Routes } != collection);
    }

    private static bool ChangesWorkerSet(EntityChange<Worker> change)
    {
        var (before, after) = change;
        if (before is null || after is null)
        {
            // The worker was added or removed.
            return true;
        }

        return before.IsRetired != after.IsRetired;
    }

    private static bool ChangesPlacementOrMarks(EntityChange<Shard> change)
    {
        var (before, after) = change;
        if (before is null || after is null)
        {
            // The shard was added or removed.
            return true;
        }

        return before.Epoch != after.Epoch
            || before.Retiring != after.Retiring
            || before.IsForming != after.IsForming
            || !before.Hosts.SequenceEqual(after.Hosts)
            || !before.GetMarkedWorkerIds().SequenceEqual(after.GetMarkedWorkerIds());
    }
}
