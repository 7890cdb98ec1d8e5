using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Platform.Certificates;

/// <summary>
/// Writes and reads the time at which a credential was issued, which decides whether a revocation covers it. The holder
/// cannot change that time: a certificate's signature covers it, and so does a token's hash.
/// </summary>
public static partial class IssueTime
{
    private const string TokenPrefix = "vpd1";
    private const int TokenSecretDigits = 64;

    // RFC 5280, section 4.1.2.2, allows no longer serial number.
    private const int SerialNumberBytes = 20;

    private static ReadOnlySpan<byte> SerialNumberPrefix => "vpd1"u8;

    /// <summary>Creates a random serial number that holds a time. A certificate's start is backdated.</summary>
    public static byte[] CreateSerialNumber(long issuedUnixMs)
    {
        var serialNumber = RandomNumberGenerator.GetBytes(SerialNumberBytes);
        SerialNumberPrefix.CopyTo(serialNumber);
        BinaryPrimitives.WriteInt64BigEndian(serialNumber.AsSpan(SerialNumberPrefix.Length), issuedUnixMs);
        return serialNumber;
    }

    /// <summary>Creates a random token that holds a time.</summary>
    public static string CreateToken(long issuedUnixMs) => string.Create(
        CultureInfo.InvariantCulture,
        $"{TokenPrefix}_{issuedUnixMs}_{RandomNumberGenerator.GetHexString(TokenSecretDigits, lowercase: true)}");

    /// <summary>Whether a text holds something in the form of our tokens, even one that is cut short.</summary>
    public static bool ContainsToken(string text) => TokenRegex().IsMatch(text);

    /// <summary>The time in a certificate's serial number, or else its start, in Unix milliseconds.</summary>
    public static long Of(X509Certificate2 certificate)
    {
        var serialNumber = certificate.SerialNumberBytes.Span;
        return serialNumber.Length == SerialNumberBytes && serialNumber.StartsWith(SerialNumberPrefix)
            ? BinaryPrimitives.ReadInt64BigEndian(serialNumber[SerialNumberPrefix.Length..])
            : new DateTimeOffset(certificate.NotBefore).ToUnixTimeMilliseconds();
    }

    /// <summary>The time in a token, in Unix milliseconds; 0 without one, which every revocation covers.</summary>
    public static long Of(string token) =>
        token.Split('_') is [TokenPrefix, var time, _]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var unixMs)
            ? unixMs
            : 0;

    [GeneratedRegex(TokenPrefix + "_[0-9]{1,19}_[0-9a-f]{16}", RegexOptions.IgnoreCase)]
    private static partial Regex TokenRegex();
}
