using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary>Checks a backup and summarizes its content.</summary>
internal static class BackupFile
{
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
        var reader = new BackupLineReader(source, name)
        {
            MaxVersion = Client.PlacementDriverAdmin.NewestBackupVersion,
            Copy = copy,
        };
        var summary = new BackupSummary(name, Bytes: 0);
        var idValidator = new BackupIdValidator();
        reader.Read(content =>
        {
            summary = summary.WithLine(content);
            idValidator.ValidateNextLine(content);
            return true;
        });
        return summary with { Version = reader.Version, Bytes = reader.Bytes, Sha256 = reader.Sha256 };
    }
}
