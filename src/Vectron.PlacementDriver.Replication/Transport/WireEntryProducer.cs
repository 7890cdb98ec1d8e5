using DotNext.IO.Log;
using LogEntry = Vectron.PlacementDriver.Protocol.Peer.V1.LogEntry;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Enumerates the entries of an append request for DotNext, starting at a given offset.</summary>
internal sealed class WireEntryProducer(IReadOnlyList<LogEntry> entries, int startOffset) : ILogEntryProducer<WireEntry>
{
    // The offset of the current entry. As in any enumerator, it starts just before the first entry.
    private int position = startOffset - 1;

    /// <inheritdoc />
    public long RemainingCount => entries.Count - position - 1;

    /// <inheritdoc />
    public WireEntry Current => new(entries[position]);

    /// <inheritdoc />
    public ValueTask<bool> MoveNextAsync()
    {
        position++;
        return ValueTask.FromResult(position < entries.Count);
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
