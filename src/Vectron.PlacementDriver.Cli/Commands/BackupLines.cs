using System.Text;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Reads the lines of a backup as the cluster wrote them. Editors, shells and secret stores may add a byte-order mark,
/// convert to UTF-16, change line endings, and add or drop a line break at the end. This class reverses those changes.
/// The checksum then verifies the result.
/// </summary>
internal static class BackupLines
{
    private const int LongestLine = 64 * 1024 * 1024;
    private const int BufferBytes = 1 << 16;

    /// <summary>Returns the non-empty lines in UTF-8. Each line ends with one line feed.</summary>
    /// <exception cref="InvalidDataException">The file is compressed, or a line is too long.</exception>
    public static IEnumerable<byte[]> Read(Stream source, string name)
    {
        var start = new byte[2];
        start = start[..source.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)];
        var utf16 = start switch
        {
            [0x1F, 0x8B] => throw new InvalidDataException($"{name} is compressed with gzip: decompress it first"),
            [0xFF, 0xFE] => Encoding.Unicode,
            [0xFE, 0xFF] => Encoding.BigEndianUnicode,
            _ => null,
        };
        using var input = new BufferedStream(utf16 is null ? source : Encoding.CreateTranscodingStream(source, utf16, Encoding.UTF8), BufferBytes);
        using var line = new MemoryStream();
        line.Write(utf16 is null ? start : []);
        for (var next = 0; next >= 0;)
        {
            next = input.ReadByte();
            if (next >= 0 && next != '\n')
            {
                line.WriteByte((byte)next);
                if (line.Length > LongestLine)
                {
                    throw new InvalidDataException($"{name}: a line is longer than {LongestLine} bytes: this is not a backup");
                }
            }
            else if (FinishLine(line) is { Length: > 1 } whole)
            {
                yield return whole;
            }
        }
    }

    private static byte[] FinishLine(MemoryStream line)
    {
        var text = line.GetBuffer().AsSpan(0, (int)line.Length).Trim("\r\n"u8);
        byte[] whole = [.. text.StartsWith(Encoding.UTF8.Preamble) ? text[Encoding.UTF8.Preamble.Length..] : text, (byte)'\n'];
        line.SetLength(0);
        return whole;
    }
}
