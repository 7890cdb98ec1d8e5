using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>Reads back a gateway's written vectors, one collection at a time, and counts the unreadable ones.</summary>
/// <param name="timeline">The clock.</param>
/// <param name="routes">The gateway's caches. This class only fetches, so it always gets current routes.</param>
/// <param name="currentCollections">The cluster's own list, which changes as collections come and go.</param>
/// <param name="writtenVectors">The vectors to read.</param>
/// <param name="readVector">Reads a key through the given routes. Returns null if no worker was reached.</param>
/// <param name="onCompleted">Receives the number of unreadable vectors and the number of all vectors.</param>
internal sealed class GatewayReadBack(
    Timeline timeline,
    CachedRoutes routes,
    IReadOnlyList<string> currentCollections,
    WrittenVectors writtenVectors,
    Func<GetCollectionStatusResponse, ulong, RequestOutcome?> readVector,
    Action<int, int> onCompleted)
{
    private const int MaxStaleEpochRetries = 30;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private int staleEpochRetriesLeft = MaxStaleEpochRetries;

    /// <summary>Starts, or starts over, with the first collection.</summary>
    public void Start() => ReadNextCollection(new ReadPass(currentCollections));

    private void ReadNextCollection(ReadPass pass)
    {
        if (!pass.RemainingCollections.TryDequeue(out var collection))
        {
            onCompleted(pass.UnreadableCount, pass.TotalCount);
            return;
        }

        routes.Fetch(collection, status =>
        {
            if (status is null)
            {
                // A message was lost, or the collection has just been deleted. A new pass leaves out a deleted one.
                timeline.Schedule(RetryDelay, Start);
                return;
            }

            var outcomes = writtenVectors.GetKeys(collection).Select(key => readVector(status, key)).ToArray();
            if (staleEpochRetriesLeft > 0 && outcomes.Contains(RequestOutcome.StaleEpoch))
            {
                // A worker may learn a new epoch a few seconds later than the gateway does.
                staleEpochRetriesLeft--;
                timeline.Schedule(RetryDelay, Start);
                return;
            }

            pass.UnreadableCount += outcomes.Count(outcome => outcome != RequestOutcome.Served);
            pass.TotalCount += outcomes.Length;
            ReadNextCollection(pass);
        });
    }

    // One attempt to read the tracked vectors of all collections.
    private sealed class ReadPass(IEnumerable<string> collections)
    {
        public Queue<string> RemainingCollections { get; } = new(collections);

        public int UnreadableCount { get; set; }

        public int TotalCount { get; set; }
    }
}
