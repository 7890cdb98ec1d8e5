using System.Buffers.Binary;
using System.Security.Cryptography;
using DotNext.Net.Cluster;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// A record in the seal file: a checksummed copy of the log's indexes and term, and of this node's vote. The seal may
/// be behind the log after a power failure. But if the log's files are behind the seal, they are damaged.
/// </summary>
/// <param name="Sequence">Grows with each record.</param>
/// <param name="LastIndex">Entries up to this index are on disk.</param>
/// <param name="CommitIndex">Entries up to this index are committed.</param>
/// <param name="Term">The newest term that the log has seen.</param>
/// <param name="Vote">The candidate that got this node's vote in <paramref name="Term"/>; empty while none is known.</param>
/// <param name="IsReplacing">
/// Whether the entries after <paramref name="LastIndex"/> are being replaced. If so, the files may contain old entries,
/// new ones or both after that index.
/// </param>
internal sealed record LogSealRecord(
    long Sequence, long LastIndex, long CommitIndex, long Term, ReadOnlyMemory<byte> Vote, bool IsReplacing = false)
{
    /// <summary>The size of a record on disk, in bytes.</summary>
    public const int Size = ChecksumOffset + SHA256.HashSizeInBytes;

    private const ulong Magic = 0x3130_4C41_4553_4456; // "VDSEAL01", which includes the version.
    private const int NumberSize = sizeof(long);
    private const int MemberIdSize = 28; // ClusterMemberId.Size, as a constant.

    // A record begins with Magic. The other fields follow in this order.
    private const int SequenceOffset = NumberSize;
    private const int LastIndexOffset = SequenceOffset + NumberSize;
    private const int CommitIndexOffset = LastIndexOffset + NumberSize;
    private const int TermOffset = CommitIndexOffset + NumberSize;
    private const int VoteFlagOffset = TermOffset + NumberSize;
    private const int VoteOffset = VoteFlagOffset + 1;

    // IsReplacing uses one of three bytes that the first release sets to zero and never reads.
    private const int SpareByteCount = 3;
    private const int ReplacingFlagOffset = VoteOffset + MemberIdSize;
    private const int ChecksumOffset = ReplacingFlagOffset + SpareByteCount;

    // The file has two records in different sectors, so that no torn write can damage both.
    private const int SlotSize = 4096;

    /// <summary>Reads the newest intact record of a seal file.</summary>
    /// <exception cref="DataDirectoryException">Neither record is intact.</exception>
    public static LogSealRecord ReadNewest(string path)
    {
        var slots = FileSizeLimit.NodeRecord.ReadBytes(path).Chunk(SlotSize).Where(slot => slot.Length >= Size);
        return slots.Select(slot => Decode(slot)).OfType<LogSealRecord>().MaxBy(record => record.Sequence)
            ?? throw DataDirectoryException.CreateForDamage($"{path} is damaged: neither of its records is intact");
    }

    /// <summary>Reads a record; null when it is damaged.</summary>
    public static LogSealRecord? Decode(ReadOnlySpan<byte> bytes)
    {
        Span<byte> checksum = stackalloc byte[SHA256.HashSizeInBytes];
        _ = SHA256.HashData(bytes[..ChecksumOffset], checksum);
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes) != Magic)
        {
            return null;
        }

        if (!checksum.SequenceEqual(bytes[ChecksumOffset..Size]))
        {
            return null;
        }

        var hasVote = bytes[VoteFlagOffset] != 0;
        var vote = hasVote ? bytes.Slice(VoteOffset, ClusterMemberId.Size).ToArray() : [];
        return new LogSealRecord(
            Sequence: BinaryPrimitives.ReadInt64LittleEndian(bytes[SequenceOffset..]),
            LastIndex: BinaryPrimitives.ReadInt64LittleEndian(bytes[LastIndexOffset..]),
            CommitIndex: BinaryPrimitives.ReadInt64LittleEndian(bytes[CommitIndexOffset..]),
            Term: BinaryPrimitives.ReadInt64LittleEndian(bytes[TermOffset..]),
            Vote: vote,
            IsReplacing: bytes[ReplacingFlagOffset] != 0);
    }
}
