using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The SHA-256 hash of a token. As a value, it takes a fifth of the memory of its text.</summary>
internal readonly record struct TokenHash(UInt128 High, UInt128 Low)
{
    private const int HalfBytes = SHA256.HashSizeInBytes / 2;
    private const int PrefixDigits = 16;

    /// <summary>The first digits, by which an operator finds the token's line in the list.</summary>
    public string Prefix => $"{High:x32}"[..PrefixDigits];

    public static TokenHash Of(string token) => FromBytes(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    /// <summary>Reads 64 hexadecimal digits; null for any other text.</summary>
    public static TokenHash? Parse(string text) =>
        text.Length == SHA256.HashSizeInBytes * 2 && text.All(char.IsAsciiHexDigit)
            ? FromBytes(Convert.FromHexString(text))
            : null;

    private static TokenHash FromBytes(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[HalfBytes..]));
}
