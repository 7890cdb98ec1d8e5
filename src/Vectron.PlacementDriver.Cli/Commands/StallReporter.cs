using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Tells a waiting operator why a change makes no progress.</summary>
/// <param name="fetchReasons">Asks the driver for the reasons.</param>
/// <param name="time">The clock.</param>
internal sealed class StallReporter(Func<CancellationToken, Task<IEnumerable<string>>> fetchReasons, TimeProvider time)
{
    private static readonly TimeSpan InitialDelay = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan FetchInterval = TimeSpan.FromSeconds(30);

    // The reasons that the last successful fetch returned.
    private HashSet<string> shownReasons = [];

    // The number of remaining items (null before the first update), and when that number last changed.
    private int? lastRemaining;
    private long lastChangeTimestamp;

    // Null until the driver is first asked for reasons.
    private long? lastFetchTimestamp;

    /// <summary>Writes a hint, above the progress bar if there is one.</summary>
    public static void Write(string note)
    {
        if (Terminal.IsWatched)
        {
            Terminal.StandardError.WriteLine(note);
        }
        else
        {
            CommandOutput.WriteHint(note);
        }
    }

    /// <summary>Tells a script's log why its wait has failed. A terminal has shown the reasons already.</summary>
    public void WriteLastReasons()
    {
        if (!Console.IsErrorRedirected)
        {
            return;
        }

        foreach (var reason in shownReasons)
        {
            CommandOutput.WriteNote(reason);
        }
    }

    /// <summary>
    /// Records the number of remaining items. If that number has not changed for a while, asks the driver why, and
    /// returns the reasons that have not been shown yet.
    /// </summary>
    public async Task<string[]> UpdateAsync(int remaining, CancellationToken cancellationToken)
    {
        if (remaining != lastRemaining)
        {
            lastRemaining = remaining;
            lastChangeTimestamp = time.GetTimestamp();
        }

        if (time.GetElapsedTime(lastChangeTimestamp) < InitialDelay)
        {
            return [];
        }

        if (lastFetchTimestamp is { } lastFetch && time.GetElapsedTime(lastFetch) < FetchInterval)
        {
            return [];
        }

        lastFetchTimestamp = time.GetTimestamp();
        try
        {
            string[] reasons = [.. await fetchReasons(cancellationToken)];
            string[] newReasons = [.. reasons.Where(reason => !shownReasons.Contains(reason))];
            shownReasons = [.. reasons];
            return newReasons;
        }
        catch (PlacementDriverException)
        {
            // Keep waiting. The driver may be unavailable only briefly, for example during an election.
            return [];
        }
    }
}
