using System.Buffers;
using System.Buffers.Binary;
using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Encodes and decodes the log's records. Numbers are little-endian.</summary>
internal static class LogRecords
{
    private const byte FormatVersion = 1;
    private const byte StartHeaderRecordType = 1;
    private const byte VoteRecordType = 2;
    private const byte EntryRecordType = 3;
    private const byte IsConfigurationFlag = 1;
    private const byte HasCommandIdFlag = 2;

    private const int MemberIdSize = 28;

    // Every record begins with one byte for its type. The offsets of the other fields follow.
    private const int VoteTermOffset = 1;
    private const int VoteHasCandidateOffset = VoteTermOffset + sizeof(long);
    private const int VoteCandidateOffset = VoteHasCandidateOffset + sizeof(byte);
    private const int VoteRecordSize = VoteCandidateOffset + MemberIdSize;

    private const int EntryFlagsOffset = 1;
    private const int EntryIndexOffset = EntryFlagsOffset + sizeof(byte);
    private const int EntryTermOffset = EntryIndexOffset + sizeof(long);
    private const int EntryCommandIdOffset = EntryTermOffset + sizeof(long);
    private const int EntryLengthOffset = EntryCommandIdOffset + sizeof(int);
    private const int EntryHeaderSize = EntryLengthOffset + sizeof(int);

    private const int StartVersionOffset = 1;
    private const int StartIndexOffset = StartVersionOffset + sizeof(byte);
    private const int StartTermOffset = StartIndexOffset + sizeof(long);
    private const int StartHeaderSize = StartTermOffset + sizeof(long);

    /// <summary>The size of the two records that begin a segment: a header record, then a vote record.</summary>
    public const int StartRecordSize = StartHeaderSize + VoteRecordSize;

    /// <summary>Writes the header record and the vote record that begin a segment.</summary>
    public static void Write(IBufferWriter<byte> output, SegmentStart start)
    {
        var bytes = output.GetSpan(StartRecordSize);
        bytes[0] = StartHeaderRecordType;
        bytes[StartVersionOffset] = FormatVersion;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[StartIndexOffset..], start.BaseIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[StartTermOffset..], start.BaseTerm);
        output.Advance(StartHeaderSize);
        Write(output, start.Vote);
    }

    /// <summary>Writes a vote.</summary>
    public static void Write(IBufferWriter<byte> output, LogVote vote)
    {
        var bytes = output.GetSpan(VoteRecordSize)[..VoteRecordSize];
        bytes.Clear();
        bytes[0] = VoteRecordType;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[VoteTermOffset..], vote.Term);
        if (vote.Candidate is { } candidate)
        {
            bytes[VoteHasCandidateOffset] = 1;
            candidate.Format(bytes[VoteCandidateOffset..]);
        }

        output.Advance(VoteRecordSize);
    }

    /// <summary>Writes an entry. Its payload comes last.</summary>
    public static void Write(IBufferWriter<byte> output, long index, LogEntry entry)
    {
        var bytes = output.GetSpan(EntryHeaderSize + entry.Length);
        bytes[0] = EntryRecordType;
        bytes[EntryFlagsOffset] = EncodeFlags(entry);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[EntryIndexOffset..], index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[EntryTermOffset..], entry.Term);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[EntryCommandIdOffset..], entry.CommandId.GetValueOrDefault());
        BinaryPrimitives.WriteInt32LittleEndian(bytes[EntryLengthOffset..], entry.Length);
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
        var offset = 0;
        while (offset < records.Length)
        {
            var bytes = records.Span[offset..];
            var recordType = bytes[0];
            var bytesRead = recordType switch
            {
                StartHeaderRecordType => ReadStartHeader(bytes, log),
                VoteRecordType => ReadVote(bytes, log),
                EntryRecordType => ReadEntry(records[offset..], position + offset, log),
                _ => throw CreateNewerVersionError(),
            };
            offset += bytesRead;
        }
    }

    // Like ReadVote and ReadEntry, applies one record to the log and returns the size of that record.
    private static int ReadStartHeader(ReadOnlySpan<byte> bytes, LogContent log)
    {
        RequireLength(bytes, StartHeaderSize);
        if (bytes[StartVersionOffset] > FormatVersion)
        {
            throw CreateNewerVersionError();
        }

        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[StartIndexOffset..]);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[StartTermOffset..]);

        // If the segment does not continue the entries read so far, a snapshot has replaced everything before it.
        if (index != log.LastIndex || term != log.LastTerm)
        {
            log.Reset(index, term);
        }

        return StartHeaderSize;
    }

    private static int ReadVote(ReadOnlySpan<byte> bytes, LogContent log)
    {
        RequireLength(bytes, VoteRecordSize);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[VoteTermOffset..]);
        var hasCandidate = bytes[VoteHasCandidateOffset] != 0;
        var candidateBytes = bytes.Slice(VoteCandidateOffset, MemberIdSize);
        ClusterMemberId? candidate = hasCandidate ? new ClusterMemberId(candidateBytes) : null;
        log.Vote = new LogVote(term, candidate);
        return VoteRecordSize;
    }

    private static int ReadEntry(ReadOnlyMemory<byte> record, long position, LogContent log)
    {
        var bytes = record.Span;
        RequireLength(bytes, EntryHeaderSize);
        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[EntryIndexOffset..]);
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[EntryLengthOffset..]);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes[EntryTermOffset..]);
        RequireLength(bytes[EntryHeaderSize..], length);
        if (index > log.LastIndex + 1)
        {
            throw DataDirectoryException.CreateForDamage($"entry {index} follows entry {log.LastIndex}");
        }

        if (index <= log.BaseIndex)
        {
            // The entry lies before the start of the log. For example, the oldest remaining segment starts after
            // entry 10, but a new leader then overwrote entry 9. A snapshot has since replaced entry 9, so the entry is
            // not kept, and the log restarts after it.
            log.Reset(index, term);
            return EntryHeaderSize + length;
        }

        var flags = bytes[EntryFlagsOffset];
        var hasCommandId = (flags & HasCommandIdFlag) != 0;
        int? commandId = hasCommandId ? BinaryPrimitives.ReadInt32LittleEndian(bytes[EntryCommandIdOffset..]) : null;
        log.Put(index, new LogEntry(record.Slice(EntryHeaderSize, length))
        {
            Term = term,
            IsConfiguration = (flags & IsConfigurationFlag) != 0,
            CommandId = commandId,
            Position = position + EntryHeaderSize,
        });
        return EntryHeaderSize + length;
    }

    private static byte EncodeFlags(LogEntry entry)
    {
        byte flags = 0;
        if (entry.IsConfiguration)
        {
            flags |= IsConfigurationFlag;
        }

        if (entry.CommandId is not null)
        {
            flags |= HasCommandIdFlag;
        }

        return flags;
    }

    private static void RequireLength(ReadOnlySpan<byte> bytes, int length)
    {
        if (length < 0 || length > bytes.Length)
        {
            throw DataDirectoryException.CreateForDamage($"a record needs {length} bytes, but its frame has {bytes.Length} left");
        }
    }

    private static DataDirectoryException CreateNewerVersionError() =>
        new("the log was written by a newer version of the program: start that version instead");
}
