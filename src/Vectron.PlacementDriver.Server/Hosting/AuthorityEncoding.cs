using System.Buffers;
using System.Text;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Decodes the <c>:authority</c> header of a request. Proxies put their own names there, such as
/// <c>outbound|6001||pd.default.svc.cluster.local</c>, and clients of a Unix socket put the socket's path there.
/// Kestrel would reject such values as invalid hosts, although nothing here uses the header. So every character that a
/// host cannot contain is read as <c>_</c>.
/// </summary>
internal sealed class AuthorityEncoding : Encoding
{
    /// <summary>The shared, stateless instance.</summary>
    public static readonly AuthorityEncoding Instance = new();

    private const string AuthorityHeader = ":authority";

    private static readonly SearchValues<byte> HostCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~[]:"u8);

    /// <summary>Returns the encoding for a header; null to use the server's default.</summary>
    public static Encoding? SelectForHeader(string headerName) => headerName == AuthorityHeader ? Instance : null;

    /// <inheritdoc/>
    public override int GetCharCount(byte[] bytes, int index, int count) => count;

    /// <inheritdoc/>
    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        for (var i = 0; i < byteCount; i++)
        {
            var octet = bytes[byteIndex + i];
            chars[charIndex + i] = HostCharacters.Contains(octet) ? (char)octet : '_';
        }

        return byteCount;
    }

    /// <inheritdoc/>
    public override int GetMaxCharCount(int byteCount) => byteCount;

    /// <inheritdoc/>
    public override int GetByteCount(char[] chars, int index, int count) => ASCII.GetByteCount(chars, index, count);

    /// <inheritdoc/>
    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        ASCII.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    /// <inheritdoc/>
    public override int GetMaxByteCount(int charCount) => ASCII.GetMaxByteCount(charCount);
}
