using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>
/// The largest size of each kind of file, and the only way to read a whole file. A wrong file then causes an error that
/// names it, and cannot fill the memory. Every limit is far above the size of real files.
/// </summary>
/// <param name="Kind">What such a file is, for the error message.</param>
/// <param name="MaxBytes">The limit.</param>
public sealed record FileSizeLimit(string Kind, int MaxBytes)
{
    /// <summary>A backup is read line by line, so its limit applies to each line.</summary>
    public const int MaxBackupLineBytes = 64 * Mebibyte;

    private const int Mebibyte = 1 << 20;
    private const int BlockBytes = 16 * 1024;

    /// <summary>Certificates or keys in the PEM format.</summary>
    public static FileSizeLimit Pem { get; } = new("a file of certificates or keys", 4 * Mebibyte);

    /// <summary>A client's token.</summary>
    public static FileSizeLimit Token { get; } = new("a token's file", Mebibyte);

    /// <summary>The tokens that a node accepts.</summary>
    public static FileSizeLimit TokenList { get; } = new("a list of tokens", 16 * Mebibyte);

    /// <summary>A program's settings.</summary>
    public static FileSizeLimit Settings { get; } = new("a file of settings", Mebibyte);

    /// <summary>A scenario of the simulator.</summary>
    public static FileSizeLimit Scenario { get; } = new("a scenario", 16 * Mebibyte);

    /// <summary>A build of Vectron's worker.</summary>
    public static FileSizeLimit WorkerProgram { get; } = new("a worker's program", 1024 * Mebibyte);

    /// <summary>A segment ends with the write that fills it, and a single write can be large.</summary>
    public static FileSizeLimit LogSegment { get; } = new("a segment of the log", 1024 * Mebibyte);

    /// <summary>Any file of a data directory but the segments and the snapshots, which are read line by line.</summary>
    public static FileSizeLimit NodeRecord { get; } = new("a node's record", Mebibyte);

    /// <summary>A file in /proc.</summary>
    public static FileSizeLimit SystemTable { get; } = new("a table of the system", 64 * Mebibyte);

    /// <summary>Reads a file, which may also be a pipe or a device.</summary>
    /// <exception cref="IOException">The file is too large, or cannot be read.</exception>
    public byte[] ReadBytes(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        var statedBytes = file.CanSeek ? file.Length : 0;
        ThrowIfExceeded(path, statedBytes);

        // Pipes, devices and the files in /proc state no length, and any file may grow meanwhile.
        using var content = new MemoryStream((int)statedBytes);
        Span<byte> block = stackalloc byte[BlockBytes];
        while (file.Read(block) is > 0 and var length)
        {
            ThrowIfExceeded(path, content.Length + length);
            content.Write(block[..length]);
        }

        return content.Length == content.Capacity ? content.GetBuffer() : content.ToArray();
    }

    /// <summary>Reads a file as UTF-8, or in the encoding that its byte order mark names.</summary>
    /// <exception cref="IOException">The file is too large, or cannot be read.</exception>
    public string ReadText(string path)
    {
        using var reader = OpenText(path);
        return reader.ReadToEnd();
    }

    /// <inheritdoc cref="ReadText"/>
    public IEnumerable<string> ReadLines(string path)
    {
        using var reader = OpenText(path);
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    private StreamReader OpenText(string path) => new(new MemoryStream(ReadBytes(path)));

    private void ThrowIfExceeded(string path, long bytes)
    {
        if (bytes > MaxBytes)
        {
            throw new IOException($"{path} is too large: {Kind} may have at most {ByteSize.Format(MaxBytes)}");
        }
    }
}
