using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// A frame is one write to the log. It consists of the length of its records, their hash, and the records. The hash
/// includes the position in the log, so a frame is valid only at its own position.
/// </summary>
internal static class LogFrame
{
    /// <summary>The size in bytes of the header that precedes the records.</summary>
    public const int HeaderSize = sizeof(int) + sizeof(ulong);

    private const int HashOffset = sizeof(int);

    /// <summary>Creates an empty frame to write records into.</summary>
    public static ArrayBufferWriter<byte> Create()
    {
        var frame = new ArrayBufferWriter<byte>(HeaderSize);
        frame.Advance(HeaderSize);
        return frame;
    }

    /// <summary>Fills in the header of a frame whose records are complete.</summary>
    public static void WriteHeader(Span<byte> frame, long position)
    {
        var records = frame[HeaderSize..];
        BinaryPrimitives.WriteInt32LittleEndian(frame, records.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(frame[HashOffset..], XxHash3.HashToUInt64(records, seed: position));
    }

    /// <summary>Returns the size of the frame at the start of a buffer; 0 if there is no valid frame.</summary>
    public static int GetValidFrameSize(ReadOnlySpan<byte> bytes, long position)
    {
        if (bytes.Length <= HeaderSize)
        {
            return 0;
        }

        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes);
        if (length <= 0 || length > bytes.Length - HeaderSize)
        {
            return 0;
        }

        var actualHash = XxHash3.HashToUInt64(bytes.Slice(HeaderSize, length), seed: position);
        var storedHash = BinaryPrimitives.ReadUInt64LittleEndian(bytes[HashOffset..]);
        return actualHash == storedHash ? HeaderSize + length : 0;
    }

    /// <summary>Whether a valid frame begins anywhere after the first byte.</summary>
    public static bool ContainsLaterFrame(ReadOnlySpan<byte> bytes, long position)
    {
        for (var i = 1; i < bytes.Length - HeaderSize; i++)
        {
            if (GetValidFrameSize(bytes[i..], position + i) > 0)
            {
                return true;
            }
        }

        return false;
    }
}
