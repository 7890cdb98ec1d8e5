using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Hashes this node's state after each log entry that moves the cluster clock into a new period. These are the same
/// entries on every node. Applying an entry costs only one extra comparison, because the hashes are computed in the
/// background from the immutable state, one at a time.
/// </summary>
internal sealed class StateDigests
{
    /// <summary>Length of a period of the cluster's clock, milliseconds.</summary>
    public const long PeriodMs = 20_000;

    private const int MaxHashes = 8;

    private readonly Lock sync = new();
    private ImmutableSortedDictionary<long, StateHash> known = ImmutableSortedDictionary<long, StateHash>.Empty;
    private Task hashing = Task.CompletedTask;

    /// <summary>The newest hashes by log index.</summary>
    public ImmutableSortedDictionary<long, StateHash> Known
    {
        get
        {
            lock (sync)
            {
                return known;
            }
        }
    }

    /// <summary>Called when an entry was applied. Returns at once.</summary>
    public void Applied(PlacementSnapshot before, PlacementSnapshot after)
    {
        if (before.ClockUnixMs / PeriodMs != after.ClockUnixMs / PeriodMs)
        {
            _ = HashAsync(after);
        }
    }

    /// <summary>
    /// Hashes a state in the background. If another state is being hashed, skips this state and returns the running
    /// task instead.
    /// </summary>
    public Task HashAsync(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            if (!known.ContainsKey(snapshot.AppliedIndex) && hashing.IsCompleted)
            {
                hashing = Task.Run(() => Hash(snapshot));
            }

            return hashing;
        }
    }

    private void Hash(PlacementSnapshot snapshot)
    {
        var hash = StateHash.Of(snapshot);
        lock (sync)
        {
            known = known.SetItem(snapshot.AppliedIndex, hash);
            while (known.Count > MaxHashes)
            {
                known = known.Remove(known.Keys.First());
            }
        }
    }
}
