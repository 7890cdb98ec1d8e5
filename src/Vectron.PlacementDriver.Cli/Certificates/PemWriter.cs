using System.Text;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>
/// Writes certificates, keys and tokens. No file gets its final name until all are complete, and a secret file is never
/// readable by others, not even for a moment.
/// </summary>
internal static class PemWriter
{
    /// <summary>Writes new files, and creates their directories if needed.</summary>
    /// <exception cref="IOException">A file exists, or cannot be written. The message names those written.</exception>
    public static void Create(params Content[] files) => Write(files, overwrite: false);

    /// <summary>Writes or replaces each file atomically. A replaced file keeps its owner, group and mode.</summary>
    /// <exception cref="IOException">A file cannot be written. The message names those written.</exception>
    public static void Replace(params Content[] files) => Write(files, overwrite: true);

    private static void Write(Content[] files, bool overwrite)
    {
        var temporaryPaths = Array.ConvertAll(files, file => DurableFile.GetUnfinishedPath(file.Path));
        List<string> written = [];
        try
        {
            foreach (var (file, temporaryPath) in files.Zip(temporaryPaths))
            {
                WriteTemporaryFile(file, temporaryPath, overwrite);
            }

            foreach (var (file, temporaryPath) in files.Zip(temporaryPaths))
            {
                DurableFile.Publish(temporaryPath, file.Path, overwrite);
                written.Add(file.Path);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            var outcome = written.Count == 0 ? "nothing was written" : $"wrote only {string.Join(", ", written)}";
            throw new IOException($"{failure.Message.TrimEnd('.')}; {outcome}", failure);
        }
        finally
        {
            foreach (var temporaryPath in temporaryPaths.Where(File.Exists))
            {
                File.Delete(temporaryPath);
            }
        }
    }

    private static void WriteTemporaryFile(Content file, string temporaryPath, bool overwrite)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(temporaryPath))!);
        using var stream = DurableFile.CreateNew(temporaryPath, file.IsSecret, bufferSize: 0);
        if (overwrite && OperatingSystem.IsLinux())
        {
            FilePermissions.Copy(file.Path, stream.SafeFileHandle, file.IsSecret);
        }

        stream.Write(Encoding.UTF8.GetBytes($"{file.Pem}\n"));
    }

    /// <summary>A file to write. It is secret if it holds a key.</summary>
    internal sealed record Content(string Path, string Pem, bool IsSecret);
}
