using System.Buffers.Binary;
using System.Security.Cryptography;
using DotNext.Net.Cluster;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>A record in the seal file. It stores the log's indexes and term, and this node's vote.</summary>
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

    // A record begins with five numbers: Magic, Sequence, LastIndex, CommitIndex and Term.
    private const int VoteFlagOffset = 5 * NumberSize;
    private const int VoteOffset = VoteFlagOffset + 1;

    // The vote is a member id of 28 bytes. Three spare bytes follow it, and IsReplacing is stored in the first of them.
    // The first release writes zeros to those bytes and never reads them.
    private const int ReplacingFlagOffset = VoteOffset + 28;
    private const int ChecksumOffset = VoteOffset + 31;

    /// <summary>The record of an empty log.</summary>
    public static LogSealRecord Empty { get; } = new(0, 0, 0, 0, ReadOnlyMemory<byte>.Empty);

    /// <summary>Reads a record; null when it is damaged.</summary>
    public static LogSealRecord? Decode(ReadOnlySpan<byte> bytes)
    {
        Span<byte> checksum = stackalloc byte[SHA256.HashSizeInBytes];
        _ = SHA256.HashData(bytes[..ChecksumOffset], checksum);
        if (BinaryPrimitives.ReadUInt64LittleEndian(bytes) != Magic || !checksum.SequenceEqual(bytes[ChecksumOffset..Size]))
        {
            return null;
        }

        var vote = bytes[VoteFlagOffset] == 0 ? [] : bytes.Slice(VoteOffset, ClusterMemberId.Size).ToArray();
        return new LogSealRecord(
            ReadNumber(bytes, 1), ReadNumber(bytes, 2), ReadNumber(bytes, 3), ReadNumber(bytes, 4), vote, bytes[ReplacingFlagOffset] != 0);
    }

    /// <summary>Writes the record.</summary>
    public void Encode(Span<byte> bytes)
    {
        bytes[..Size].Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Magic);
        long[] numbers = [Sequence, LastIndex, CommitIndex, Term];
        for (var i = 0; i < numbers.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes[((i + 1) * NumberSize)..], numbers[i]);
        }

        bytes[VoteFlagOffset] = Vote.IsEmpty ? (byte)0 : (byte)1;
        Vote.Span.CopyTo(bytes[VoteOffset..]);
        bytes[ReplacingFlagOffset] = IsReplacing ? (byte)1 : (byte)0;
        _ = SHA256.HashData(bytes[..ChecksumOffset], bytes[ChecksumOffset..]);
    }

    private static long ReadNumber(ReadOnlySpan<byte> bytes, int position) =>
        BinaryPrimitives.ReadInt64LittleEndian(bytes[(position * NumberSize)..]);
}
