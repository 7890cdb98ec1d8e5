using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Caches the driver's list of the workers that a scrub must not search. A search can crash a worker. While another
/// worker is away, the crash of a listed worker would cost a shard its majority.
/// </summary>
internal sealed class NeededWorkerList(PlacementDriverClient client, TimeProvider time)
{
    // The list expires quickly, because a worker may stop at any time during a round of scrubs, which can take minutes.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private long? readTimestamp;

    /// <summary>The workers' ids, as they were last read.</summary>
    public ImmutableSortedSet<ulong> Ids { get; private set; } = [];

    /// <summary>Reads the list from the driver.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        Ids = await ScrubQueue.ReadNeededWorkerIdsAsync(client, cancellationToken);
        readTimestamp = time.GetTimestamp();
    }

    /// <summary>
    /// Whether a search may be sent now. Returns false if the search's worker is on the list, or if the list has
    /// expired and cannot be read again.
    /// </summary>
    public async Task<bool> AllowsAsync(CopySearch search, CancellationToken cancellationToken)
    {
        try
        {
            if (readTimestamp is not { } lastRead || time.GetElapsedTime(lastRead) >= MaxAge)
            {
                await RefreshAsync(cancellationToken);
            }

            return !Ids.Contains(search.Copy.WorkerId);
        }
        catch (PlacementDriverException)
        {
            // The next round reports the failure if it lasts.
            return false;
        }
    }
}
