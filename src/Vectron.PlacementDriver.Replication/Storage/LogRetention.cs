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

    /// <summary>Whether a follower is still on its way to this index.</summary>
    public bool IsAwaited(long index) => followers.Any(getMatchIndex => getMatchIndex() < index);
}
