using System.Text;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// Reads a backup's lines in their original form. Editors, shells and secret stores may add a byte-order mark,
/// convert to UTF-16, change line endings, and add or drop white space around lines. This class reverses those changes.
/// The backup's checksum later shows whether the original bytes were recovered.
/// </summary>
internal static class BackupLineReader
{
    public const int MaxLineBytes = 64 * 1024 * 1024;

    private const int BufferBytes = 1 << 16;

    /// <summary>Returns the non-empty lines in UTF-8. Each line ends with one line feed.</summary>
    /// <exception cref="InvalidDataException">The file is compressed, or a line is too long.</exception>
    public static IEnumerable<byte[]> Read(Stream source, string name, int maxLineBytes = MaxLineBytes)
    {
        // The first two bytes show whether the file is compressed or in UTF-16.
        var buffer = new byte[BufferBytes];
        var unread = buffer.AsMemory(0, source.ReadAtLeast(buffer.AsSpan(0, 2), 2, throwOnEndOfStream: false));
        var utf16Encoding = unread.Span switch
        {
            [0x1F, 0x8B] => throw new InvalidDataException($"{name} is compressed with gzip: decompress it first"),
            [0xFF, 0xFE] => Encoding.Unicode,
            [0xFE, 0xFF] => Encoding.BigEndianUnicode,
            _ => null,
        };
        using var input = utf16Encoding is null
            ? source
            : Encoding.CreateTranscodingStream(source, utf16Encoding, Encoding.UTF8);
        if (utf16Encoding is not null)
        {
            // Skip the byte-order mark.
            unread = buffer.AsMemory(0, input.Read(buffer));
        }

        using var line = new MemoryStream();
        bool isAtEnd;
        do
        {
            // JSON escapes the line breaks in its strings.
            isAtEnd = unread.IsEmpty;
            var lineBreak = unread.Span.IndexOfAny("\r\n"u8);
            var length = lineBreak < 0 ? unread.Length : lineBreak + 1;
            line.Write(unread.Span[..length]);
            if (line.Length > maxLineBytes)
            {
                throw new InvalidDataException(
                    $"{name}: a line is longer than {maxLineBytes} bytes: this is not a backup");
            }

            if ((lineBreak >= 0 || isAtEnd) && TakeNormalized(line) is { } normalizedLine)
            {
                yield return normalizedLine;
            }

            var needsMore = length == unread.Length && !isAtEnd;
            unread = needsMore ? buffer.AsMemory(0, input.Read(buffer)) : unread[length..];
        }
        while (!isAtEnd);
    }

    // Returns the line without a byte-order mark and with one line feed at the end; null if the line is empty.
    private static byte[]? TakeNormalized(MemoryStream line)
    {
        var text = line.GetBuffer().AsSpan(0, (int)line.Length).Trim(" \t\r\n"u8);
        if (text.StartsWith(Encoding.UTF8.Preamble))
        {
            text = text[Encoding.UTF8.Preamble.Length..];
        }

        byte[]? normalized = text.IsEmpty ? null : [.. text, (byte)'\n'];
        line.SetLength(0);
        return normalized;
    }
}
