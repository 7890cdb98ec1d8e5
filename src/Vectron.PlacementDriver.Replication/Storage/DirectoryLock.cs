using System.Globalization;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Keeps a second process out of a data directory while the lock is held.</summary>
internal sealed class DirectoryLock : IDisposable
{
    private const string LockFileName = "lock";

    // The lock holder's process id is stored in a separate file, because other processes cannot read the locked file.
    // The machine name is stored with it, because the process id is 1 in every container.
    private const string HolderFileName = "lock.pid";

    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;
    private const int WindowsSharingViolation = 32;

    private readonly FileStream file;

    private DirectoryLock(FileStream file) => this.file = file;

    /// <summary>The path of the locked file.</summary>
    public string FilePath => file.Name;

    /// <summary>Takes the lock.</summary>
    /// <exception cref="DataDirectoryException">Another process holds it, or the directory cannot be written.</exception>
    public static DirectoryLock Acquire(string directory)
    {
        FileStream? file = null;
        try
        {
            file = OpenLockFile(directory, FileMode.OpenOrCreate, FileAccess.ReadWrite);
            WriteHolder(directory);
            return new DirectoryLock(file);
        }
        catch (IOException e) when (IsLockConflict(e))
        {
            throw CreateConflictException(directory, e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            file?.Dispose();
            throw new DataDirectoryException($"data directory {directory} cannot be written: {e.Message}", e);
        }
    }

    /// <summary>Takes the lock without changing the directory, which may be read-only. Returns null if it was never locked.</summary>
    /// <exception cref="DataDirectoryException">Another process holds the lock.</exception>
    public static DirectoryLock? AcquireForReading(string directory)
    {
        try
        {
            return new DirectoryLock(OpenLockFile(directory, FileMode.Open, FileAccess.Read));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (IOException e) when (IsLockConflict(e))
        {
            throw CreateConflictException(directory, e);
        }
    }

    /// <summary>Whether a process holds the lock of a directory now.</summary>
    public static bool IsDirectoryLocked(string directory)
    {
        try
        {
            using var probe = OpenLockFile(directory, FileMode.Open, FileAccess.ReadWrite);
            return false;
        }
        catch (IOException e)
        {
            return IsLockConflict(e);
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <inheritdoc />
    public void Dispose() => file.Dispose();

    // Opening the file without sharing takes the lock.
    private static FileStream OpenLockFile(string directory, FileMode mode, FileAccess access) =>
        new(Path.Combine(directory, LockFileName), mode, access, FileShare.None);

    private static void WriteHolder(string directory)
    {
        var holder = string.Create(
            CultureInfo.InvariantCulture, $"{Environment.ProcessId} on {Environment.MachineName}");
        File.WriteAllText(Path.Combine(directory, HolderFileName), holder);
    }

    // A full or read-only disk also causes an IOException, which must not be reported as a held lock.
    // The low 16 bits of HResult hold the operating system's error code.
    private static bool IsLockConflict(IOException failure) => (failure.HResult & 0xFFFF) == GetLockConflictCode();

    private static int GetLockConflictCode()
    {
        if (OperatingSystem.IsWindows())
        {
            return WindowsSharingViolation;
        }

        return OperatingSystem.IsMacOS() ? MacWouldBlock : LinuxWouldBlock;
    }

    private static DataDirectoryException CreateConflictException(string directory, IOException failure)
    {
        var message = ReadHolder(directory) is { } holder
            ? $"data directory {directory} is in use by process {holder}: stop it first, or use another directory"
            : $"data directory {directory} cannot be locked: {failure.Message}";
        return new DataDirectoryException(message, failure);
    }

    private static string? ReadHolder(string directory)
    {
        try
        {
            return FileSizeLimit.NodeRecord.ReadText(Path.Combine(directory, HolderFileName));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // The message is still correct without the holder's name.
        }
    }
}
