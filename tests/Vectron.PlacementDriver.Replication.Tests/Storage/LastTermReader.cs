using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>Reads the term of the last entry of a range; 0 if the range is empty.</summary>
internal sealed class LastTermReader : ILogEntryConsumer<IRaftLogEntry, long>
{
    /// <summary>The shared instance; the reader has no state.</summary>
    public static readonly LastTermReader Instance = new();

    /// <inheritdoc />
    public bool LogEntryMetadataOnly => true;

    /// <inheritdoc />
    public ValueTask<long> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        var lastTerm = entries.Count == 0 ? 0 : entries[^1].Term;
        return ValueTask.FromResult(lastTerm);
    }
}
