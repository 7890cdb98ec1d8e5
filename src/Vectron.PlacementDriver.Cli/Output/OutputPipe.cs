using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Tells whether standard output still has a reader. .NET ignores SIGPIPE, and its console hides EPIPE.</summary>
internal static partial class OutputPipe
{
    private const int StandardOutput = 1;
    private const short PollOut = 0x4;
    private const short PollError = 0x8;
    private const short PollHangUp = 0x10;

    /// <summary>Whether standard output is a pipe, socket or terminal whose other end is closed.</summary>
    public static bool IsBroken()
    {
        if (OperatingSystem.IsWindows())
        {
            return false;
        }

        var descriptor = new PollDescriptor(StandardOutput, PollOut, ReturnedEvents: 0);
        var hasEvents = Poll(ref descriptor, count: 1, timeoutMs: 0) > 0;
        return hasEvents && (descriptor.ReturnedEvents & (PollError | PollHangUp)) != 0;
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Poll(ref PollDescriptor descriptors, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollDescriptor(int Descriptor, short Events, short ReturnedEvents);
}
