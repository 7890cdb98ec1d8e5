using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>
/// Reads a backup without loading its state. A backup has one JSON object per line: a header, the content, and a
/// trailer named "end" with the number and the checksum of all earlier lines.
/// </summary>
/// <param name="source">The backup, also as an editor or a shell has saved it. It is left open.</param>
/// <param name="name">The backup's name, for error messages.</param>
public sealed class BackupLineReader(Stream source, string name)
{
    private const string FormatName = "vectron placement driver snapshot";
    private const int BlockChars = 16 * 1024;

    /// <summary>The largest size of a line.</summary>
    public int MaxLineBytes { get; init; } = FileSizeLimit.MaxBackupLineBytes;

    /// <summary>The newest format that the caller understands.</summary>
    public uint MaxVersion { get; init; } = int.MaxValue;

    /// <summary>Receives the lines as they were first written, even if the backup turns out to be damaged.</summary>
    public Stream? Copy { get; init; }

    /// <summary>The format's version, once the header is read.</summary>
    public int Version { get; private set; }

    /// <summary>The original size of the lines that were read so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>The checksum, once the trailer has confirmed it.</summary>
    public string Sha256 { get; private set; } = "";

    /// <summary>Reads and checks the backup, up to its end or until the visitor stops.</summary>
    /// <param name="visit">Gets the kind and the value of each line of content, and returns whether to go on.</param>
    /// <exception cref="InvalidDataException">The input is damaged, truncated or not a backup.</exception>
    public void Read(Func<JsonProperty, bool>? visit = null)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var number = 0L;
        foreach (var line in ReadUnchecked())
        {
            Copy?.Write(line);
            Bytes += line.Length;
            try
            {
                if (!ReadLine(line, ++number, hash, visit))
                {
                    return;
                }
            }
            catch (Exception failure)
                when (failure is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
            {
                var problem = number == 1 ? "is damaged, or this is not a backup" : "is damaged";
                throw new InvalidDataException($"{name}: line {number} {problem}: {failure.Message}", failure);
            }
        }

        Require(Sha256.Length > 0, "is truncated: its last line, with the checksum, is missing");
    }

    /// <summary>Returns the lines that are not empty as they were first written: in UTF-8, with a line feed.</summary>
    /// <exception cref="InvalidDataException">The file is compressed, or a line is too long.</exception>
    public IEnumerable<byte[]> ReadUnchecked() => SplitLines()
        .Select(line => line.Trim())
        .Where(line => line.Length > 0)
        .Select(line => Encoding.UTF8.GetBytes(line + "\n"));

    // StreamReader.ReadLine would read a line of any length into memory.
    private IEnumerable<string> SplitLines()
    {
        using var reader = new StreamReader(source, bufferSize: BlockChars, leaveOpen: true);
        Require(reader.Peek() != 0x1F, "is compressed with gzip: decompress it first");
        var block = new char[BlockChars];
        var line = new StringBuilder();
        var lineBytes = 0;
        while (reader.Read(block) is > 0 and var length)
        {
            foreach (var (index, piece) in new string(block, 0, length).Split('\r', '\n').Index())
            {
                if (index > 0)
                {
                    yield return line.ToString();
                    line.Clear();
                    lineBytes = 0;
                }

                line.Append(piece);
                lineBytes += Encoding.UTF8.GetByteCount(piece);
                if (lineBytes > MaxLineBytes)
                {
                    throw new InvalidDataException(
                        $"{name}: a line is longer than {MaxLineBytes} bytes: this is not a backup");
                }
            }
        }

        yield return line.ToString();
    }

    private bool ReadLine(byte[] line, long number, IncrementalHash hash, Func<JsonProperty, bool>? visit)
    {
        Require(Sha256.Length == 0, "is damaged: it has data after its checksum");
        if (number == 1)
        {
            ReadHeader(JsonElement.Parse(line));
        }
        else if (line.AsSpan().StartsWith("{\"end\":"u8))
        {
            ReadTrailer(JsonElement.Parse(line).GetProperty("end"), lineCount: number - 1, hash.GetCurrentHash());
        }
        else if (visit is not null)
        {
            using var json = JsonDocument.Parse(line);
            if (!visit(json.RootElement.EnumerateObject().Single()))
            {
                return false;
            }
        }

        hash.AppendData(line);
        return true;
    }

    private void ReadHeader(JsonElement header)
    {
        Require(header.TryGetProperty("format", out var format) && format.GetString() == FormatName, "is not a backup");
        Version = header.TryGetProperty("version", out var version) ? version.GetInt32() : 0;
        Require(
            Version > 0 && Version <= MaxVersion,
            $"has an unsupported format version (this program reads up to {MaxVersion}): "
            + "use the release that wrote the backup, or a newer release");
    }

    private void ReadTrailer(JsonElement trailer, long lineCount, byte[] hash)
    {
        var expectedCount = trailer.GetProperty("lines").GetInt64();
        Require(lineCount == expectedCount, $"is damaged: it should have {expectedCount} lines, but has {lineCount}");
        Sha256 = Convert.ToHexStringLower(hash);
        Require(trailer.GetProperty("sha256").GetString() == Sha256, "is damaged: its checksum does not match");
    }

    private void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new InvalidDataException($"{name} {problem}");
        }
    }
}
