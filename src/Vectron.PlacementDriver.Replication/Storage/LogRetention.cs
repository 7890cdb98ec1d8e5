using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Tracks which part of the leader's log the followers still need.</summary>
internal sealed class LogRetention
{
    private ImmutableArray<Func<long?>> followers = [];

    /// <summary>Adds a follower.</summary>
    /// <param name="getMatchIndex">
    /// Returns the last entry that the follower is known to have; null while no log should be kept for it.
    /// </param>
    public void Add(Func<long?> getMatchIndex) => ImmutableInterlocked.Update(ref followers, list => list.Add(getMatchIndex));

    /// <summary>Removes a follower.</summary>
    public void Remove(Func<long?> getMatchIndex) => ImmutableInterlocked.Update(ref followers, list => list.Remove(getMatchIndex));

    /// <summary>Whether any follower for which the log is kept does not have the entry at this index yet.</summary>
    public bool IsAwaited(long index)
    {
        foreach (var getMatchIndex in followers)
        {
            if (getMatchIndex() is { } matchIndex && matchIndex < index)
            {
                return true;
            }
        }

        return false;
    }
}
