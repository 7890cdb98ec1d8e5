using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Google.Protobuf;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Sets and checks the <c>checksum</c> field, which has the same number in all of peer.proto.</summary>
/// <remarks>It works on the encoded message, so it covers every field, even those of a later release.</remarks>
internal static class PeerChecksum
{
    private const int FieldNumber = 100;

    private static readonly uint Tag = WireFormat.MakeTag(FieldNumber, WireFormat.WireType.Fixed64);

    private static ReadOnlySpan<byte> EncodedTag => [0xA1, 0x06];

    private static int FieldSize => EncodedTag.Length + sizeof(ulong);

    /// <summary>Sets the checksum of a complete message, and returns that message.</summary>
    public static T Add<T>(T message)
        where T : IMessage
    {
        Span<byte> field = stackalloc byte[FieldSize];
        EncodedTag.CopyTo(field);
        BinaryPrimitives.WriteUInt64LittleEndian(field[EncodedTag.Length..], Compute(message).Actual);
        message.MergeFrom((ReadOnlySpan<byte>)field);
        return message;
    }

    /// <summary>Whether a received message has changed on its way, which may also have cost it its checksum.</summary>
    public static bool IsDamaged(IMessage message)
    {
        var (actual, expected) = Compute(message);
        return actual != expected;
    }

    // Returns the hash of all other fields, and the checksum that the message carries.
    private static (ulong Actual, ulong? Expected) Compute(IMessage message)
    {
        var size = message.CalculateSize();
        var buffer = ArrayPool<byte>.Shared.Rent(size);
        message.WriteTo(buffer.AsSpan(0, size));
        var expected = RemoveChecksum(buffer, ref size);
        var actual = XxHash3.HashToUInt64(buffer.AsSpan(0, size));
        ArrayPool<byte>.Shared.Return(buffer);
        return (actual, expected);
    }

    private static ulong? RemoveChecksum(byte[] buffer, ref int size)
    {
        using var fields = new CodedInputStream(buffer, 0, size);
        while (!fields.IsAtEnd)
        {
            var start = (int)fields.Position;
            if (fields.ReadTag() != Tag)
            {
                fields.SkipLastField();
                continue;
            }

            // Fields that this release does not know are encoded after the checksum.
            var checksum = fields.ReadFixed64();
            buffer.AsSpan((start + FieldSize)..size).CopyTo(buffer.AsSpan(start));
            size -= FieldSize;
            return checksum;
        }

        return null;
    }
}
