using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>Gives a new file the owner, group and mode of the one it replaces. .NET has no API for owners.</summary>
[SupportedOSPlatform("linux")]
internal static partial class FilePermissions
{
    private const int CurrentDirectory = -100; // AT_FDCWD
    private const uint ModeAndOwners = 0x2 | 0x8 | 0x10; // STATX_MODE, STATX_UID and STATX_GID
    private const int NoSuchFile = 2; // ENOENT
    private const int PermissionBits = 0b111_111_111;
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Copies the permissions of a file, if it exists. Others get no access to a secret.</summary>
    /// <exception cref="IOException">They cannot be read, or this user may not set them.</exception>
    public static void Copy(string path, SafeFileHandle replacement, bool isSecret)
    {
        if (Statx(CurrentDirectory, path, flags: 0, ModeAndOwners, out var old) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error == NoSuchFile)
            {
                return;
            }

            throw new IOException($"the owner of {path} cannot be read: {Marshal.GetPInvokeErrorMessage(error)}");
        }

        if (Fchown(replacement, old.User, old.Group) != 0)
        {
            var reason = Marshal.GetLastPInvokeErrorMessage();
            throw new IOException(
                $"{path} cannot keep its owner and group, {old.User}:{old.Group} ({reason}). Run the command as root");
        }

        var mode = (UnixFileMode)(old.Mode & PermissionBits);
        File.SetUnixFileMode(replacement, isSecret ? mode & ~Others : mode);
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Statx(int directory, string path, int flags, uint mask, out FileStatus status);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Fchown(SafeFileHandle file, uint user, uint group);

    // The start of struct statx. Unlike struct stat, it has the same layout on every processor.
    [StructLayout(LayoutKind.Sequential, Size = 256)]
    private readonly record struct FileStatus(
        uint Mask, uint BlockSize, ulong Attributes, uint Links, uint User, uint Group, ushort Mode);
}
