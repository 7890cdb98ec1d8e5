using Google.Protobuf;
using WireType = Google.Protobuf.WireFormat.WireType;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Steps through the fields of an encoded protobuf message without allocating anything.</summary>
internal static class WireReader
{
    /// <summary>Consumes a field, unless it is damaged or a group. The content is empty for a varint.</summary>
    public static bool TryReadField(ref ReadOnlySpan<byte> remaining, out uint tag, out ReadOnlySpan<byte> content)
    {
        content = default;
        var hasTag = TryReadVarint(ref remaining, out var wideTag) && wideTag <= uint.MaxValue;
        tag = (uint)wideTag;
        if (!hasTag || !TryReadContentLength(ref remaining, tag, out var length) || length > (ulong)remaining.Length)
        {
            return false;
        }

        content = remaining[..(int)length];
        remaining = remaining[(int)length..];
        return true;
    }

    /// <summary>Consumes a varint, unless it is damaged.</summary>
    private static bool TryReadVarint(ref ReadOnlySpan<byte> remaining, out ulong number)
    {
        const int MaxBytes = 10, BitsPerByte = 7, ContinuationBit = 1 << BitsPerByte;

        number = 0;
        for (var i = 0; i < MaxBytes && i < remaining.Length; i++)
        {
            number |= (ulong)(remaining[i] % ContinuationBit) << (BitsPerByte * i);
            if (remaining[i] < ContinuationBit)
            {
                remaining = remaining[(i + 1)..];
                return true;
            }
        }

        return false;
    }

    /// <summary>Counts the numbers in the content of a packed field; null if one is damaged.</summary>
    public static int? CountPackedNumbers(ReadOnlySpan<byte> content, WireType type)
    {
        if (type != WireType.Varint)
        {
            var size = type == WireType.Fixed32 ? sizeof(uint) : sizeof(ulong);
            return content.Length % size == 0 ? content.Length / size : null;
        }

        var count = 0;
        while (TryReadVarint(ref content, out _))
        {
            count++;
        }

        return content.IsEmpty ? count : null;
    }

    private static bool TryReadContentLength(ref ReadOnlySpan<byte> remaining, uint tag, out ulong length)
    {
        var type = WireFormat.GetTagWireType(tag);
        length = type switch { WireType.Fixed32 => sizeof(uint), WireType.Fixed64 => sizeof(ulong), _ => 0UL };
        return type switch
        {
            WireType.Varint => TryReadVarint(ref remaining, out _),
            WireType.LengthDelimited => TryReadVarint(ref remaining, out length),
            _ => length > 0,
        };
    }
}
