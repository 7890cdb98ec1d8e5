using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Writes files atomically: after a crash, a file is either complete or absent. On Linux, .NET's flush to disk hides
/// errors. So this class writes files with write-through, and syncs directories by calling fsync directly.
/// </summary>
internal static partial class DurableFile
{
    /// <summary>
    /// The suffix of files that are still being written. Such files found at startup are leftovers from a crash.
    /// </summary>
    public const string UnfinishedSuffix = ".tmp";

    private const int BufferSize = 1 << 20;
    private const int ReadOnly = 0;

    /// <summary>Creates a file with write-through: when a write returns, its data is on disk or the write has failed.</summary>
    public static FileStream Create(string path) => new(path, new FileStreamOptions
    {
        Mode = FileMode.Create,
        Access = FileAccess.ReadWrite,
        Share = FileShare.None,
        BufferSize = BufferSize,
        Options = FileOptions.WriteThrough,
    });

    /// <summary>Writes a whole file and replaces an existing one.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        var unfinished = path + UnfinishedSuffix;
        try
        {
            using (var stream = Create(unfinished))
            {
                stream.Write(content);
                stream.Flush();
            }

            Publish(unfinished, path);
        }
        catch
        {
            File.Delete(unfinished); // Free the space, since the disk may be full.
            throw;
        }
    }

    /// <summary>Durably renames a finished file to its final name.</summary>
    public static void Publish(string unfinished, string path)
    {
        File.Move(unfinished, path, overwrite: true);
        SynchronizeDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>Deletes a directory recursively, if it exists.</summary>
    public static void DeleteDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    /// <summary>Flushes the file names in a directory to disk.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    public static void SynchronizeDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return; // NTFS journals names; there is no directory handle to flush.
        }

        using var directory = Open(path, ReadOnly);
        if (directory.IsInvalid)
        {
            throw Failure("open", $"directory {path}");
        }

        Synchronize(directory, $"directory {path}");
    }

    /// <summary>Flushes what was written to an open file to disk.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    public static void Synchronize(SafeFileHandle file, string name)
    {
        if (!OperatingSystem.IsWindows() && Fsync(file) != 0)
        {
            throw Failure("fsync", name);
        }
    }

    /// <summary>
    /// Creates a hard link. Returns false if the file no longer exists or the file system has no hard links.
    /// </summary>
    public static bool TryLink(string path, string name) => !OperatingSystem.IsWindows() && Link(path, name) == 0;

    /// <summary>Opens a file for reading, even if this process has opened it exclusively.</summary>
    public static FileStream OpenWithoutLock(string path) =>
        OperatingSystem.IsWindows() ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite)
        : Open(path, ReadOnly) is { IsInvalid: false } file ? new FileStream(file, FileAccess.Read)
        : throw Failure("open", path);

    private static IOException Failure(string call, string name) =>
        new($"{call} of {name} failed: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Link(string path, string name);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Fsync(SafeFileHandle file);
}
