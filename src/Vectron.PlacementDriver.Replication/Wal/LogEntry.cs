using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>One entry of the log. Its payload is in memory, or is read from disk on demand.</summary>
internal sealed class LogEntry : IRaftLogEntry
{
    private readonly ReadOnlyMemory<byte> cachedPayload;

    // Set only if the payload was dropped from memory: where to read it, and the hash that verifies the read.
    private readonly LogSegments? segments;
    private readonly ulong hash;

    /// <summary>Creates an entry whose payload is in memory.</summary>
    public LogEntry(ReadOnlyMemory<byte> payload)
    {
        cachedPayload = payload;
        Length = payload.Length;
    }

    [SetsRequiredMembers]
    private LogEntry(LogEntry entry, LogSegments segments)
    {
        this.segments = segments;
        Length = entry.Length;
        Position = entry.Position;
        hash = XxHash3.HashToUInt64(entry.Payload.Span);
        Term = entry.Term;
        IsConfiguration = entry.IsConfiguration;
        CommandId = entry.CommandId;
        Sequence = entry.Sequence;
    }

    /// <inheritdoc/>
    public required long Term { get; init; }

    /// <inheritdoc/>
    public bool IsConfiguration { get; init; }

    /// <inheritdoc/>
    public int? CommandId { get; init; }

    /// <summary>The payload's size in bytes.</summary>
    public int Length { get; }

    /// <summary>The payload.</summary>
    /// <exception cref="IOException">The payload on disk is missing or damaged.</exception>
    public ReadOnlyMemory<byte> Payload => segments is null ? cachedPayload : segments.Read(Position, Length, hash);

    /// <summary>Whether the payload has to be read from disk.</summary>
    public bool IsOnDiskOnly => segments is not null;

    /// <summary>Where the payload begins in the log, once it is on disk.</summary>
    public long Position { get; set; }

    /// <summary>
    /// The object that this node attached when it proposed the entry; null once the entry is applied.
    /// </summary>
    public object? Context { get; set; }

    /// <summary>
    /// Numbers the appends since the log was opened, so that the log can tell whether this entry has been flushed.
    /// Unlike an index, the number is not reused when an entry is overwritten. It is 0 for entries loaded at startup.
    /// </summary>
    public long Sequence { get; set; }

    bool ILogEntry.IsSnapshot => false;

    bool IDataTransferObject.IsReusable => true;

    long? IDataTransferObject.Length => Length;

    /// <summary>Copies an entry of another type. An in-memory payload is shared, so the caller must not modify it.</summary>
    public static async ValueTask<LogEntry> CopyAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        if (!entry.TryGetMemory(out var payload))
        {
            payload = await entry.ToByteArrayAsync(allocator: null, cancellationToken);
        }

        return new LogEntry(payload)
        {
            Term = entry.Term,
            IsConfiguration = entry.IsConfiguration,
            CommandId = entry.CommandId,
            Context = (entry as IInputLogEntry)?.Context,
        };
    }

    /// <summary>
    /// Returns a copy that reads its payload from disk. The entry must already be on disk and applied.
    /// </summary>
    public LogEntry WithoutPayload(LogSegments logSegments) => new(this, logSegments);

    bool IDataTransferObject.TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = Payload;
        return true;
    }

    ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken cancellationToken) =>
        writer.WriteAsync(Payload, lengthFormat: null, cancellationToken);
}
