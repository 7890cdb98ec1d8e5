using System.Buffers;
using System.Buffers.Binary;
using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Encodes and decodes the log's records. Numbers are little-endian.</summary>
internal static class LogRecords
{
    private const byte FormatVersion = 1;
    private const byte StartRecordType = 1;
    private const byte VoteRecordType = 2;
    private const byte EntryRecordType = 3;
    private const byte IsConfigurationFlag = 1;
    private const byte HasCommandIdFlag = 2;

    private const int MemberIdSize = 28;

    // A vote record holds: record type, term, whether the node has voted, and the candidate's id.
    private const int VoteRecordSize = 1 + sizeof(long) + 1 + MemberIdSize;

    // An entry's header holds: record type, flags, index, term, command id and payload length.
    private const int EntryHeaderSize = 1 + 1 + (2 * sizeof(long)) + (2 * sizeof(int));

    /// <summary>
    /// The size of the record that begins a segment: record type, format version, base index, base term, and a vote
    /// record.
    /// </summary>
    public const int StartRecordSize = 2 + (2 * sizeof(long)) + VoteRecordSize;

    /// <summary>Writes the record that begins a segment.</summary>
    public static void Write(IBufferWriter<byte> output, SegmentStart start)
    {
        var bytes = output.GetSpan(StartRecordSize);
        (bytes[0], bytes[1]) = (StartRecordType, FormatVersion);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[2..], start.BaseIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], start.BaseTerm);
        output.Advance(StartRecordSize - VoteRecordSize);
        Write(output, start.Vote);
    }

    /// <summary>Writes a vote.</summary>
    public static void Write(IBufferWriter<byte> output, LogVote vote)
    {
        var bytes = output.GetSpan(VoteRecordSize)[..VoteRecordSize];
        bytes.Clear();
        bytes[0] = VoteRecordType;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], vote.Term);
        if (vote.Candidate is { } candidate)
        {
            bytes[9] = 1;
            candidate.Format(bytes[10..]);
        }

        output.Advance(VoteRecordSize);
    }

    /// <summary>Writes an entry. Its payload comes last.</summary>
    public static void Write(IBufferWriter<byte> output, long index, LogEntry entry)
    {
        var bytes = output.GetSpan(EntryHeaderSize + entry.Length);
        bytes[0] = EntryRecordType;
        bytes[1] = (byte)((entry.IsConfiguration ? IsConfigurationFlag : 0) | (entry.CommandId is null ? 0 : HasCommandIdFlag));
        BinaryPrimitives.WriteInt64LittleEndian(bytes[2..], index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[10..], entry.Term);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[18..], entry.CommandId ?? 0);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[22..], entry.Length);
        entry.Payload.Span.CopyTo(bytes[EntryHeaderSize..]);
        output.Advance(EntryHeaderSize + entry.Length);
    }

    /// <summary>Decodes the records of one frame and adds them to <paramref name="log"/>.</summary>
    /// <param name="records">The records.</param>
    /// <param name="position">The byte position of the records in the log.</param>
    /// <param name="log">Receives the decoded entries and votes.</param>
    /// <exception cref="DataDirectoryException">The records are incomplete, were written by a newer version, or conflict
    /// with earlier records.</exception>
    public static void Read(ReadOnlyMemory<byte> records, long position, LogContent log)
    {
        for (var offset = 0; offset < records.Length;)
        {
            var bytes = records.Span[offset..];
            offset += bytes[0] switch
            {
                StartRecordType => ReadStart(bytes, log),
                VoteRecordType => ReadVote(bytes, log),
                EntryRecordType => ReadEntry(records[offset..], position + offset, log),
                _ => throw new DataDirectoryException("the log was written by a newer version of the program: start that version instead"),
            };
        }
    }

    private static int ReadStart(ReadOnlySpan<byte> bytes, LogContent log)
    {
        RequireLength(bytes, StartRecordSize - VoteRecordSize);
        if (bytes[1] > FormatVersion)
        {
            throw new DataDirectoryException("the log was written by a newer version of the program: start that version instead");
        }

        var (index, term) = (BinaryPrimitives.ReadInt64LittleEndian(bytes[2..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[10..]));

        // If the segment does not continue the entries read so far, a snapshot has replaced everything before it.
        if (index != log.LastIndex || term != log.LastTerm)
        {
            log.Reset(index, term);
        }

        // The vote that ends a start record is read next, as a record of its own.
        return StartRecordSize - VoteRecordSize;
    }

    private static int ReadVote(ReadOnlySpan<byte> bytes, LogContent log)
    {
        RequireLength(bytes, VoteRecordSize);
        log.Vote = new LogVote(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]),
            bytes[9] == 0 ? null : new ClusterMemberId(bytes.Slice(10, MemberIdSize)));
        return VoteRecordSize;
    }

    private static int ReadEntry(ReadOnlyMemory<byte> record, long position, LogContent log)
    {
        var bytes = record.Span;
        RequireLength(bytes, EntryHeaderSize);
        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[2..]);
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[22..]);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[10..]);
        RequireLength(bytes[EntryHeaderSize..], length);
        if (index > log.LastIndex + 1)
        {
            throw DataDirectoryException.CreateForDamage($"entry {index} follows entry {log.LastIndex}");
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
            IsConfiguration = (bytes[1] & IsConfigurationFlag) != 0,
            CommandId = (bytes[1] & HasCommandIdFlag) != 0 ? BinaryPrimitives.ReadInt32LittleEndian(bytes[18..]) : null,
            Position = position + EntryHeaderSize,
        });
        return EntryHeaderSize + length;
    }

    private static void RequireLength(ReadOnlySpan<byte> bytes, int length)
    {
        if (length < 0 || length > bytes.Length)
        {
            throw DataDirectoryException.CreateForDamage($"a record needs {length} bytes, but its frame has {bytes.Length} left");
        }
    }
}
