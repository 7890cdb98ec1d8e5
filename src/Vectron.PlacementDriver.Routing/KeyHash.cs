using System.Buffers;
using System.Text;

namespace Vectron.PlacementDriver.Routing;

/// <summary>Maps vector ids to the <see cref="ulong"/> key space that is divided among the shards.</summary>
public static class KeyHash
{
    // FNV-1a, 64 bit: http://www.isthe.com/chongo/tech/comp/fnv/
    private const ulong OffsetBasis = 14695981039346656037;
    private const ulong Prime = 1099511628211;
    private const int MaxStackallocBytes = 512;

    /// <summary>Computes the 64-bit FNV-1a hash of a vector id's UTF-8 bytes.</summary>
    /// <param name="vectorId">Any text. The empty string hashes to the FNV offset basis.</param>
    public static ulong Of(ReadOnlySpan<char> vectorId)
    {
        var maxByteCount = Encoding.UTF8.GetMaxByteCount(vectorId.Length);
        if (maxByteCount <= MaxStackallocBytes)
        {
            Span<byte> buffer = stackalloc byte[MaxStackallocBytes];
            var byteCount = Encoding.UTF8.GetBytes(vectorId, buffer);
            return Of(buffer[..byteCount]);
        }

        var rented = ArrayPool<byte>.Shared.Rent(maxByteCount);
        try
        {
            var byteCount = Encoding.UTF8.GetBytes(vectorId, rented);
            return Of(rented.AsSpan(0, byteCount));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    /// <summary>Computes the 64-bit FNV-1a hash of the bytes.</summary>
    public static ulong Of(ReadOnlySpan<byte> utf8)
    {
        var hash = OffsetBasis;
        foreach (var octet in utf8)
        {
            hash = unchecked((hash ^ octet) * Prime);
        }

        return hash;
    }
}
