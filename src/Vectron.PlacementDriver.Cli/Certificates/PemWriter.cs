using System.Runtime.InteropServices;
using System.Text;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>
/// Writes certificates and keys. No file gets its final name until all are complete, and a secret file is never
/// readable by others, not even for a moment.
/// </summary>
internal static partial class PemWriter
{
    /// <summary>Writes new files, and creates their directories if needed.</summary>
    /// <exception cref="IOException">A file exists, or cannot be written. The message names those written.</exception>
    public static void Create(params Content[] files) => Write(files, overwrite: false);

    /// <summary>Writes or replaces each file atomically. A replaced file keeps its owner, group and mode.</summary>
    /// <exception cref="IOException">A file cannot be written. The message names those written.</exception>
    public static void Replace(params Content[] files) => Write(files, overwrite: true);

    private static void Write(Content[] files, bool overwrite)
    {
        var temporaryPaths = Array.ConvertAll(files, file => $"{file.Path}.{Path.GetRandomFileName()}.unfinished");
        List<string> written = [];
        try
        {
            foreach (var (file, temporaryPath) in files.Zip(temporaryPaths))
            {
                WriteTemporaryFile(file, temporaryPath, overwrite);
            }

            foreach (var (file, temporaryPath) in files.Zip(temporaryPaths))
            {
                Rename(temporaryPath, file.Path, overwrite);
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
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Options = FileOptions.WriteThrough,
            BufferSize = 0,
        };
        if (file.IsSecret && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(temporaryPath))!);
        using var stream = new FileStream(temporaryPath, options);
        if (overwrite && OperatingSystem.IsLinux())
        {
            FilePermissions.Copy(file.Path, stream.SafeFileHandle, file.IsSecret);
        }

        stream.Write(Encoding.ASCII.GetBytes($"{file.Pem}\n"));
    }

    private static void Rename(string temporaryPath, string path, bool overwrite)
    {
        // File.Move checks for an existing file in a separate step, so it could overwrite one that has just appeared.
        if (!overwrite && !OperatingSystem.IsWindows() && Link(temporaryPath, path) == 0)
        {
            return;
        }

        // After a failed link, this reports the existing file, or serves a file system that has no hard links.
        File.Move(temporaryPath, path, overwrite);
    }

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Link(string path, string name);

    /// <summary>A file to write. It is secret if it holds a key.</summary>
    internal sealed record Content(string Path, string Pem, bool IsSecret);
}
