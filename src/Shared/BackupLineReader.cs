using System.Text;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// Reads a backup's lines in their original form. Editors, shells and secret stores may add a byte-order mark,
/// convert to UTF-16, change line endings, and add or drop white space around lines. This class reverses those changes.
/// The backup's checksum later shows whether the original bytes were recovered.
/// </summary>
internal static class BackupLineReader
{
    private const int MaxLineBytes = 64 * 1024 * 1024;
    private const int BufferBytes = 1 << 16;
    private const int EndOfStream = -1;

    /// <summary>Returns the non-empty lines in UTF-8. Each line ends with one line feed.</summary>
    /// <exception cref="InvalidDataException">The file is compressed, or a line is too long.</exception>
    public static IEnumerable<byte[]> Read(Stream source, string name)
    {
        // The first two bytes show whether the file is compressed or in UTF-16.
        var buffer = new byte[2];
        var bytesRead = source.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        var firstBytes = buffer[..bytesRead];
        var utf16Encoding = firstBytes switch
        {
            [0x1F, 0x8B] => throw new InvalidDataException($"{name} is compressed with gzip: decompress it first"),
            [0xFF, 0xFE] => Encoding.Unicode,
            [0xFE, 0xFF] => Encoding.BigEndianUnicode,
            _ => null,
        };
        var utf8Source = utf16Encoding is null
            ? source
            : Encoding.CreateTranscodingStream(source, utf16Encoding, Encoding.UTF8);
        using var input = new BufferedStream(utf8Source, BufferBytes);
        using var line = new MemoryStream();
        if (utf16Encoding is null)
        {
            // The first bytes were not a UTF-16 byte-order mark, so they belong to the first line.
            line.Write(firstBytes);
        }

        int terminator;
        do
        {
            terminator = CopyRestOfLine(input, line, name);
            if (Normalize(line) is { } normalizedLine)
            {
                yield return normalizedLine;
            }

            line.SetLength(0);
        }
        while (terminator != EndOfStream);
    }

    // Returns what ended the line: a line break or EndOfStream. JSON escapes the line breaks in its strings.
    private static int CopyRestOfLine(BufferedStream input, MemoryStream line, string name)
    {
        while (true)
        {
            var nextByte = input.ReadByte();
            if (nextByte is '\n' or '\r' or EndOfStream)
            {
                return nextByte;
            }

            line.WriteByte((byte)nextByte);
            if (line.Length > MaxLineBytes)
            {
                throw new InvalidDataException(
                    $"{name}: a line is longer than {MaxLineBytes} bytes: this is not a backup");
            }
        }
    }

    // Returns the line without a byte-order mark and with one line feed at the end; null if the line is empty.
    private static byte[]? Normalize(MemoryStream line)
    {
        var text = line.GetBuffer().AsSpan(0, (int)line.Length).Trim(" \t\r\n"u8);
        if (text.StartsWith(Encoding.UTF8.Preamble))
        {
            text = text[Encoding.UTF8.Preamble.Length..];
        }

        return text.IsEmpty ? null : [.. text, (byte)'\n'];
    }
}
