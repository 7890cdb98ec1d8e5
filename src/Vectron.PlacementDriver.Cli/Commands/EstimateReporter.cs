using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Tells a waiting operator how long the driver expects its moves to take, and what limits them.</summary>
/// <param name="fetchProgress">Asks the driver.</param>
/// <param name="hasProgressBar">Whether a bar shows the time left too, so that fewer notes are needed.</param>
/// <param name="time">The clock.</param>
internal sealed class EstimateReporter(
    Func<CancellationToken, Task<GetProgressResponse>> fetchProgress, bool hasProgressBar, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan IntervalBesideBar = TimeSpan.FromMinutes(5);

    private long lastFetchTimestamp = time.GetTimestamp();
    private string? lastNote;

    /// <summary>Asks the driver if that is due. Returns the note to show, or null if there is nothing new.</summary>
    public async Task<string?> UpdateAsync(CancellationToken cancellationToken)
    {
        var interval = hasProgressBar && lastNote is not null ? IntervalBesideBar : Interval;
        if (time.GetElapsedTime(lastFetchTimestamp) < interval)
        {
            return null;
        }

        var note = await FetchNoteAsync(cancellationToken);
        var isNew = note != lastNote;
        lastFetchTimestamp = time.GetTimestamp();
        lastNote = note;
        return isNew ? note : null;
    }

    private async Task<string?> FetchNoteAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Describe(await fetchProgress(cancellationToken));
        }
        catch (PlacementDriverException failure)
        {
            // Keep waiting, because the change does not depend on this call.
            return $"The time left is not known: {failure.Message}";
        }
    }

    private static string? Describe(GetProgressResponse progress)
    {
        if (progress.Outlook.Length > 0)
        {
            return progress.Outlook;
        }

        // Balancing has no outlook.
        var minutes = (int)Math.Ceiling(TimeSpan.FromMilliseconds(progress.MsLeft).TotalMinutes);
        return minutes > 0 ? $"About {Plural.Of(minutes, "minute")} left at the current pace." : null;
    }
}
