using System.Runtime.InteropServices;
using System.Text;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Writes a last line to standard error, and ends the process with <see cref="ServerExitCode.Broken"/>. That works
/// without free memory, and even if nobody reads the output.
/// </summary>
internal static partial class FatalExit
{
    private const int StandardError = 2;

    private static readonly ManualResetEvent Requested = new(initialState: false);
    private static readonly ManualResetEvent Written = new(initialState: false);
    private static byte[]? lastLine;

    /// <summary>Starts the thread that will write the line. A failing process may be unable to start one.</summary>
    public static void Prepare() => new Thread(WriteWhenRequested) { IsBackground = true, Name = "Fatal exit" }.Start();

    /// <summary>Encodes a message for <see cref="Now"/>.</summary>
    public static byte[] CreateLine(string message) =>
        Encoding.UTF8.GetBytes($"{EntryPoint.ProgramName}: {VisibleText.Of(message)}\n");

    /// <summary>Ends the process. If several threads call this, the first one's line is written.</summary>
    public static void Now(byte[] line)
    {
        _ = Interlocked.CompareExchange(ref lastLine, line, comparand: null);
        _ = Requested.Set();
        _ = Written.WaitOne(LogQueue.FlushTimeout);
        if (OperatingSystem.IsWindows())
        {
            Environment.Exit((int)ServerExitCode.Broken);
        }

        // Environment.Exit would first run the libraries' exit handlers, which need memory and can block.
        ExitImmediately((int)ServerExitCode.Broken);
    }

    private static void WriteWhenRequested()
    {
        _ = Requested.WaitOne();
        var line = lastLine!;
        if (OperatingSystem.IsWindows())
        {
            Console.OpenStandardError().Write(line);
        }
        else
        {
            // The console's streams share a lock, which a blocked log line may hold.
            _ = Write(StandardError, line, line.Length);
        }

        _ = Written.Set();
    }

    [LibraryImport("libc", EntryPoint = "write")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> bytes, nint count);

    [LibraryImport("libc", EntryPoint = "_exit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial void ExitImmediately(int exitCode);
}
