using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>
/// Writes files atomically: after a crash, a file is either complete or absent. On Linux, <c>FileStream.Flush(true)</c>
/// reports success even if the write failed. So this class opens files in write-through mode instead, and syncs
/// directories by calling fsync directly.
/// </summary>
public static partial class DurableFile
{
    /// <summary>
    /// The suffix of files that are still being written. Such files found at startup are leftovers from a crash.
    /// </summary>
    public const string TempSuffix = ".tmp";

    private const int DefaultBufferSize = 1 << 20;
    private const int ReadOnlyFlag = 0;
    private const int Success = 0;

    /// <summary>Creates a file in write-through mode: a flush either puts the data on disk or throws.</summary>
    public static FileStream Create(string path, int bufferSize = DefaultBufferSize) => new(path, new FileStreamOptions
    {
        Mode = FileMode.Create,
        Access = FileAccess.ReadWrite,
        Share = FileShare.None,
        BufferSize = bufferSize,
        Options = FileOptions.WriteThrough,
    });

    /// <summary>Writes a whole file. If the file already exists, it is replaced.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        var tempPath = path + TempSuffix;
        try
        {
            using (var stream = Create(tempPath, bufferSize: 0))
            {
                stream.Write(content);
                stream.Flush();
            }

            MoveIntoPlace(tempPath, path);
        }
        catch
        {
            File.Delete(tempPath); // Free the space, since the disk may be full.
            throw;
        }
    }

    /// <summary>Durably renames a finished file to its final name.</summary>
    public static void MoveIntoPlace(string tempPath, string path)
    {
        File.Move(tempPath, path, overwrite: true);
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

    /// <summary>Flushes a directory's entries to disk.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    public static void SynchronizeDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return; // NTFS journals directory changes, and there is no directory handle to flush.
        }

        using var directory = Open(path, ReadOnlyFlag);
        if (directory.IsInvalid)
        {
            throw CreateIOException("open", $"directory {path}");
        }

        Synchronize(directory, $"directory {path}");
    }

    /// <summary>Flushes an open file to disk. Does nothing on Windows.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    public static void Synchronize(SafeFileHandle file, string name)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        if (Fsync(file) != Success)
        {
            throw CreateIOException("fsync", name);
        }
    }

    /// <summary>
    /// Creates a hard link. Returns false if the file no longer exists or the file system has no hard links.
    /// </summary>
    public static bool TryCreateHardLink(string path, string linkPath)
    {
        if (OperatingSystem.IsWindows())
        {
            return false;
        }

        return Link(path, linkPath) == Success;
    }

    /// <summary>Opens a file for reading, even if this process has opened it exclusively.</summary>
    public static FileStream OpenWithoutLock(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        }

        var file = Open(path, ReadOnlyFlag);
        if (file.IsInvalid)
        {
            throw CreateIOException("open", path);
        }

        return new FileStream(file, FileAccess.Read);
    }

    private static IOException CreateIOException(string systemCall, string name) =>
        new($"{systemCall} of {name} failed: {Marshal.GetLastPInvokeErrorMessage()}");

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
