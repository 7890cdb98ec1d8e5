using System.IO.Pipes;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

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

    /// <summary>Opens standard output as a stream whose writes fail once the reader has gone.</summary>
    public static Stream Open()
    {
        if (OperatingSystem.IsWindows())
        {
            return Console.OpenStandardOutput();
        }

        // The stream must own its descriptor, or its Dispose hangs. It gets a copy, because the console needs the
        // original even to write to standard error.
        var copy = Duplicate(StandardOutput);
        if (copy < 0)
        {
            throw new IOException($"standard output cannot be opened: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var handle = new SafePipeHandle(copy, ownsHandle: true);
        try
        {
            return new AnonymousPipeClientStream(PipeDirection.Out, handle);
        }
        catch (IOException)
        {
            // Standard output is a file or a device. The console stream does report write errors for those.
            handle.Dispose();
            return Console.OpenStandardOutput();
        }
    }

    [LibraryImport("libc", EntryPoint = "dup", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Duplicate(int descriptor);

    [LibraryImport("libc", EntryPoint = "poll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Poll(ref PollDescriptor descriptors, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollDescriptor(int Descriptor, short Events, short ReturnedEvents);
}
