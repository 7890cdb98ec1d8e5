using System.Security.Cryptography;
using System.Text.Json;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary>
/// Verifies a backup's checksum and summarizes its content. A backup has one JSON object per line: a header, the
/// content, and a trailer named "end" with the number and the checksum of all earlier lines.
/// </summary>
internal static class BackupFile
{
    private const string FormatName = "vectron placement driver snapshot";

    private static readonly uint MaxFormatVersion = Client.PlacementDriverAdmin.NewestBackupVersion;

    /// <summary>The file name that means standard input or output.</summary>
    public const string StandardStreamName = "-";

    /// <summary>Checks a whole file.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, truncated or not a backup.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static BackupSummary Check(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 1 << 16);
        return Check(file, path);
    }

    /// <summary>Checks the backup that a command line names: a file, or standard input.</summary>
    /// <param name="path">A path, or <see cref="StandardStreamName"/>.</param>
    /// <param name="copy">An optional stream that receives the lines.</param>
    /// <exception cref="UsageException">Standard input is a terminal, or the path names a directory.</exception>
    public static BackupSummary CheckInput(string path, Stream? copy = null)
    {
        var isStandardInput = path == StandardStreamName;
        if (isStandardInput && !Console.IsInputRedirected)
        {
            throw new UsageException("standard input is a terminal: redirect it from a backup, or give a file name");
        }

        if (!isStandardInput && Directory.Exists(path))
        {
            throw new UsageException(
                $"{path} is a directory: name one backup in it. {ShellCommand.Of("backup list", path)} shows them, "
                + "and with --newest it prints the path of the newest");
        }

        using var input = isStandardInput ? StandardStream.OpenInput() : File.OpenRead(path);
        var name = isStandardInput ? "standard input" : path;
        return Check(input, name, copy);
    }

    /// <summary>Checks a whole stream, and copies it line by line while reading.</summary>
    /// <param name="source">The backup.</param>
    /// <param name="name">The backup's name, for error messages.</param>
    /// <param name="copy">An optional stream that receives the lines with their original encoding and line endings (see
    /// <see cref="BackupLineReader"/>). It receives them even if the backup turns out to be damaged.</param>
    /// <exception cref="InvalidDataException">The input is damaged, truncated or not a backup.</exception>
    /// <exception cref="IOException">The input cannot be read, or the copy cannot be written.</exception>
    public static BackupSummary Check(Stream source, string name, Stream? copy = null)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var lines = BackupLineReader.Read(source, name).GetEnumerator();
        var summary = new BackupSummary(name, Bytes: 0);
        var idValidator = new BackupIdValidator();
        for (var lineNumber = 1L; lines.MoveNext(); lineNumber++)
        {
            var line = lines.Current;
            copy?.Write(line);
            summary = summary with { Bytes = summary.Bytes + line.Length };
            using var json = ParseLine(line, name, lineNumber);
            try
            {
                var isHeader = lineNumber == 1;
                if (isHeader)
                {
                    summary = summary with { Version = ReadFormatVersion(json.RootElement, name) };
                }

                if (json.RootElement.TryGetProperty("end", out var trailer))
                {
                    var sha256 = Convert.ToHexStringLower(hash.GetHashAndReset());
                    ValidateTrailer(trailer, lineCount: lineNumber - 1, sha256, name);
                    ThrowIfMoreLines(lines, name);
                    return summary with { Sha256 = sha256 };
                }

                // This line is the header or content. The checksum covers both, but the summary counts only content.
                hash.AppendData(line);
                if (!isHeader)
                {
                    summary = summary.WithLine(json.RootElement);
                }

                idValidator.ValidateNextLine(json.RootElement);
            }
            catch (Exception exception)
                when (exception is InvalidOperationException or KeyNotFoundException or FormatException)
            {
                // The line is valid JSON, but has an unexpected structure or an id that the validator rejects.
                throw new InvalidDataException($"{name}: line {lineNumber} cannot be read: {exception.Message}", exception);
            }
        }

        throw new InvalidDataException($"{name} is truncated: its last line, with the checksum, is missing");
    }

    private static JsonDocument ParseLine(byte[] line, string name, long lineNumber)
    {
        try
        {
            return JsonDocument.Parse(line);
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"{name}: line {lineNumber} is damaged: {exception.Message}", exception);
        }
    }

    private static int ReadFormatVersion(JsonElement header, string name)
    {
        if (!IsBackupHeader(header))
        {
            throw new InvalidDataException($"{name} is not a backup");
        }

        const int missingVersion = 0;
        var version = header.TryGetProperty("version", out var property) ? property.GetInt32() : missingVersion;
        if (version <= 0 || version > MaxFormatVersion)
        {
            throw new InvalidDataException(
                $"{name} has an unsupported format version (this program reads up to {MaxFormatVersion}): "
                + "use the release that wrote the backup, or a newer release");
        }

        return version;
    }

    private static bool IsBackupHeader(JsonElement line) =>
        line.ValueKind == JsonValueKind.Object
        && line.TryGetProperty("format", out var format)
        && format.GetString() == FormatName;

    private static void ValidateTrailer(JsonElement trailer, long lineCount, string sha256, string name)
    {
        var expectedLineCount = trailer.GetProperty("lines").GetInt64();
        if (lineCount != expectedLineCount)
        {
            throw new InvalidDataException(
                $"{name} is damaged: it should have {expectedLineCount} lines, but has {lineCount}");
        }

        if (trailer.GetProperty("sha256").GetString() != sha256)
        {
            throw new InvalidDataException($"{name} is damaged: its checksum does not match");
        }
    }

    private static void ThrowIfMoreLines(IEnumerator<byte[]> lines, string name)
    {
        if (lines.MoveNext())
        {
            throw new InvalidDataException($"{name} is damaged: it has data after its checksum");
        }
    }
}
