using System.Buffers;
using System.Buffers.Binary;
using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Encodes and decodes the log's records. Numbers are little-endian.</summary>
internal static class LogRecords
{
    private const byte Version = 1;
    private const byte Start = 1;
    private const byte Vote = 2;
    private const byte Entry = 3;
    private const byte IsConfiguration = 1;
    private const byte HasCommandId = 2;

    private const int MemberIdSize = 28;
    private const int VoteSize = 1 + sizeof(long) + 1 + MemberIdSize;
    private const int EntryHeaderSize = 1 + 1 + (2 * sizeof(long)) + (2 * sizeof(int));

    /// <summary>The size of the record that begins a segment.</summary>
    public const int StartSize = 2 + (2 * sizeof(long)) + VoteSize;

    /// <summary>Writes the record that begins a segment.</summary>
    public static void Write(IBufferWriter<byte> output, LogStart start)
    {
        var bytes = output.GetSpan(StartSize);
        (bytes[0], bytes[1]) = (Start, Version);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[2..], start.BaseIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], start.BaseTerm);
        output.Advance(StartSize - VoteSize);
        Write(output, start.Vote);
    }

    /// <summary>Writes a vote.</summary>
    public static void Write(IBufferWriter<byte> output, LogVote vote)
    {
        var bytes = output.GetSpan(VoteSize)[..VoteSize];
        bytes.Clear();
        bytes[0] = Vote;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], vote.Term);
        if (vote.Candidate is { } candidate)
        {
            bytes[9] = 1;
            candidate.Format(bytes[10..]);
        }

        output.Advance(VoteSize);
    }

    /// <summary>Writes an entry. Its payload comes last.</summary>
    public static void Write(IBufferWriter<byte> output, long index, LogEntry entry)
    {
        var bytes = output.GetSpan(EntryHeaderSize + entry.Length);
        bytes[0] = Entry;
        bytes[1] = (byte)((entry.IsConfiguration ? IsConfiguration : 0) | (entry.CommandId is null ? 0 : HasCommandId));
        BinaryPrimitives.WriteInt64LittleEndian(bytes[2..], index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], entry.Term);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[18..], entry.CommandId ?? 0);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[22..], entry.Length);
        entry.Payload.Span.CopyTo(bytes[EntryHeaderSize..]);
        output.Advance(EntryHeaderSize + entry.Length);
    }

    /// <summary>Reads the records of a frame into the log.</summary>
    /// <param name="records">The records.</param>
    /// <param name="position">Their position in the log.</param>
    /// <param name="log">Receives their content.</param>
    /// <exception cref="DataDirectoryException">The records were written by a newer version, or conflict with earlier
    /// records.</exception>
    public static void Read(ReadOnlyMemory<byte> records, long position, LogContent log)
    {
        for (var at = 0; at < records.Length;)
        {
            var bytes = records.Span[at..];
            at += bytes[0] switch
            {
                Start => ReadStart(bytes, log),
                Vote => ReadVote(bytes, log),
                Entry => ReadEntry(records[at..], position + at, log),
                _ => throw new DataDirectoryException("the log was written by a newer version of the program: start that version instead"),
            };
        }
    }

    private static int ReadStart(ReadOnlySpan<byte> bytes, LogContent log)
    {
        if (bytes[1] > Version)
        {
            throw new DataDirectoryException("the log was written by a newer version of the program: start that version instead");
        }

        var (index, term) = (BinaryPrimitives.ReadInt64LittleEndian(bytes[2..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[10..]));
        if (index != log.LastIndex || term != log.LastTerm)
        {
            log.Reset(index, term);
        }

        return StartSize - VoteSize;
    }

    private static int ReadVote(ReadOnlySpan<byte> bytes, LogContent log)
    {
        log.Vote = new LogVote(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]),
            bytes[9] == 0 ? null : new ClusterMemberId(bytes.Slice(10, MemberIdSize)));
        return VoteSize;
    }

    private static int ReadEntry(ReadOnlyMemory<byte> record, long position, LogContent log)
    {
        var bytes = record.Span;
        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[2..]);
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[22..]);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[10..]);
        if (index > log.LastIndex + 1)
        {
            throw DataDirectoryException.Damaged($"entry {index} follows entry {log.LastIndex}");
        }

        if (index <= log.BaseIndex)
        {
            // This entry overwrote an entry in an earlier segment. A snapshot has since replaced both entries.
            log.Reset(index, term);
            return EntryHeaderSize + length;
        }

        log.Put(index, new LogEntry(record.Slice(EntryHeaderSize, length))
        {
            Term = term,
            IsConfiguration = (bytes[1] & IsConfiguration) != 0,
            CommandId = (bytes[1] & HasCommandId) != 0 ? BinaryPrimitives.ReadInt32LittleEndian(bytes[18..]) : null,
            Position = position + EntryHeaderSize,
        });
        return EntryHeaderSize + length;
    }
}
