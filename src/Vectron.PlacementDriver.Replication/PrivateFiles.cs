using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Prevents other users from reading the files that this process writes. The log and the snapshots contain the
/// cluster's whole state. Libraries create some of these files, so this class sets the process's umask instead of each
/// file's mode.
/// </summary>
public static partial class PrivateFiles
{
    // Octal 077: no access for the group or for others.
    private const uint OwnerOnlyMask = 0x3f;

    /// <summary>
    /// Gives new directories mode 0700 and new files mode 0600. Existing ones keep their mode. On Windows, files
    /// inherit the permissions of their parent directory.
    /// </summary>
    public static void RestrictNewFiles()
    {
        if (!OperatingSystem.IsWindows())
        {
            _ = SetCreationMask(OwnerOnlyMask);
        }
    }

    [LibraryImport("libc", EntryPoint = "umask")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial uint SetCreationMask(uint mask);
}
