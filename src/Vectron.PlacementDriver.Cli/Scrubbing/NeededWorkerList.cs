using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Caches the driver's list of the workers that a majority needs while another worker is away.</summary>
internal sealed class NeededWorkerList(PlacementDriverClient client, TimeProvider time)
{
    // A round can take minutes, and a worker may stop in the middle of it.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private long readTimestamp;

    /// <summary>The workers' ids, as they were last read.</summary>
    public ImmutableSortedSet<ulong> Ids { get; private set; } = [];

    /// <summary>Reads the list from the driver.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        Ids = await ScrubQueue.ReadNeededWorkerIdsAsync(client, cancellationToken);
        readTimestamp = time.GetTimestamp();
    }

    /// <summary>Whether a search may be sent now. It may not if the list is outdated and cannot be read.</summary>
    public async Task<bool> AllowsAsync(CopySearch search, CancellationToken cancellationToken)
    {
        try
        {
            if (time.GetElapsedTime(readTimestamp) >= MaxAge)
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
