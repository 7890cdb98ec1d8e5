using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>
/// Files that a user keeps, such as backups and certificates. Unlike a node's own files, they go into folders that
/// others may write to, and onto any kind of file system.
/// </summary>
public static partial class DurableFile
{
    // EACCES and EINVAL, which have the same numbers on Linux and macOS.
    private const int PermissionDenied = 13;
    private const int InvalidArgument = 22;

    // ENOTSUP.
    private static int NotSupported => OperatingSystem.IsMacOS() ? 45 : 95;

    /// <summary>Makes up a path for a file until it is complete. It is random, to prevent symlink attacks.</summary>
    public static string GetUnfinishedPath(string path) => $"{path}.{Path.GetRandomFileName()}.unfinished";

    /// <summary>Creates a file that must not exist yet, in write-through mode.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isPrivate">Whether only the owner may read the file, from its first moment.</param>
    /// <param name="bufferSize">How many bytes are collected for one write.</param>
    public static FileStream CreateNew(string path, bool isPrivate, int bufferSize = DefaultBufferSize)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = bufferSize,
            Options = FileOptions.WriteThrough,
        };
        if (isPrivate && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }

    /// <summary>Durably gives a finished file from <see cref="CreateNew"/> its name.</summary>
    /// <exception cref="IOException">The name is taken and may not be overwritten, or the disk has failed.</exception>
    public static void Publish(string unfinishedPath, string path, bool overwrite)
    {
        // File.Move checks for an existing file in a separate step, so it could overwrite one that has just appeared.
        if (!overwrite && TryCreateHardLink(unfinishedPath, path))
        {
            File.Delete(unfinishedPath);
        }
        else
        {
            // After a failed link, this reports the existing file, or serves a file system that has no hard links.
            File.Move(unfinishedPath, path, overwrite);
        }

        SynchronizeDirectoryIfPossible(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    // A drop folder cannot be opened, and some shares cannot flush a folder. The file's content is on disk anyway.
    private static void SynchronizeDirectoryIfPossible(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        using var directory = Open(path, ReadOnlyFlag);
        if (!directory.IsInvalid && Fsync(directory) == Success)
        {
            return;
        }

        var error = Marshal.GetLastPInvokeError();
        if (error is not (PermissionDenied or InvalidArgument) && error != NotSupported)
        {
            throw CreateIOException("fsync", $"directory {path}");
        }
    }
}
