using System.IO.Compression;
using System.Text;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>Reads the lines of a compressed file as UTF-8 bytes, which makes it cheap to skip many of them.</summary>
internal sealed class GzipLineReader(string path) : IDisposable
{
    private readonly GZipStream stream = new(File.OpenRead(path), CompressionMode.Decompress);
    private byte[] buffer = new byte[64 * 1024];
    private int start;
    private int end;

    /// <summary>Reads a file's lines as text, except for the first <paramref name="skippedCount"/>.</summary>
    public static IEnumerable<string> ReadLines(string path, int skippedCount = 0)
    {
        using var reader = new GzipLineReader(path);
        for (var i = 0; reader.TryReadLine(out var line); i++)
        {
            if (i >= skippedCount)
            {
                yield return Encoding.UTF8.GetString(line);
            }
        }
    }

    /// <summary>Reads the next line, which stays valid until the next call.</summary>
    public bool TryReadLine(out ReadOnlySpan<byte> line)
    {
        int length;
        while ((length = buffer.AsSpan(start..end).IndexOf((byte)'\n')) < 0)
        {
            if (!TryFillBuffer())
            {
                line = buffer.AsSpan(start..end);
                start = end;
                return !line.IsEmpty;
            }
        }

        line = buffer.AsSpan(start, length);
        start += length + 1;
        return true;
    }

    public void Dispose() => stream.Dispose();

    private bool TryFillBuffer()
    {
        buffer.AsSpan(start..end).CopyTo(buffer);
        (start, end) = (0, end - start);
        if (end == buffer.Length)
        {
            Array.Resize(ref buffer, 2 * end);
        }

        var count = stream.Read(buffer.AsSpan(end));
        end += count;
        return count > 0;
    }
}
