using System.Diagnostics;

/// <summary>
/// Runs inside each node, and ends it if the demo is killed and cannot clean up. The runtime finds a startup hook only
/// under this name, outside any namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize() => new Thread(ExitWithTheDemo) { IsBackground = true }.Start();

    private static void ExitWithTheDemo()
    {
        // The demo holds the other end of this pipe and never writes to it, so CopyTo returns when the demo has ended.
        using var input = Console.OpenStandardInput();
        input.CopyTo(Stream.Null);
        Process.GetCurrentProcess().Kill();
    }
}
