using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>Sends signals to processes that a test has started. The numbers are those of Linux.</summary>
public static partial class Signals
{
    public const int HangUp = 1;
    public const int Kill = 9;
    public const int User1 = 10;
    public const int User2 = 12;
    public const int Terminate = 15;
    public const int Continue = 18;
    public const int Stop = 19;

    public static void Send(int processId, int signal)
    {
        // On macOS, the same numbers would stop a process that should continue, and the reverse.
        if (!OperatingSystem.IsLinux())
        {
            throw new PlatformNotSupportedException("A test that sends signals must be skipped except on Linux.");
        }

        if (SendSignal(processId, signal) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError(), $"could not send signal {signal} to process {processId}");
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}
