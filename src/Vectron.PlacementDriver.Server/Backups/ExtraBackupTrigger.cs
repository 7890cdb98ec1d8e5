using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Decides when a change is too important to wait for the next scheduled backup.</summary>
internal sealed class ExtraBackupTrigger(TimeSpan backupInterval, TimeProvider time)
{
    // Extra backups wait so that the node spends at most a twentieth of its time on backups.
    private const int TimeShareDivisor = 20;

    // Changes come in bursts, and one backup should cover a burst.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan SufficientInterval = TimeSpan.FromSeconds(30);

    private readonly long startTimestamp = time.GetTimestamp();
    private PlacementSnapshot? lastState;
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

    /// <summary>Sets the state with which later ones are compared.</summary>
    public void Reset(PlacementSnapshot state, bool isSaved) =>
        (lastState, unsavedSince) = (state, isSaved ? null : Now);

    /// <summary>Lengthens the pause after a backup of either kind, whether it succeeded or not.</summary>
    public void PauseAfter(TimeSpan duration)
    {
        var start = Now - duration;
        var end = (pauseEnd > start ? pauseEnd : start) + (duration * TimeShareDivisor);

        // Without this limit, a volume that hung for hours would prevent extra backups for days.
        pauseEnd = end - Now < backupInterval ? end : Now + backupInterval;
    }

    // A collection comes and goes with its shards.
    private static bool HasChanged(PlacementSnapshot before, PlacementSnapshot after) =>
        after.Workers.FindChangesSince(before.Workers).Any(pair => pair.Before?.IsRetired != pair.After?.IsRetired)
        || after.Shards.FindChangesSince(before.Shards).Any(pair => !HasSamePlacement(pair.Before, pair.After));

    private static bool HasSamePlacement(Shard? before, Shard? after) => before is not null && after is not null
        && (before.Epoch, before.Retiring, before.IsForming) == (after.Epoch, after.Retiring, after.IsForming)
        && before.Hosts.SequenceEqual(after.Hosts);
}
