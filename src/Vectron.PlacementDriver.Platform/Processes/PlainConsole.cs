namespace Vectron.PlacementDriver.Platform.Processes;

/// <summary>Keeps .NET from writing escape codes of its own, which would spoil JSON that passes a terminal.</summary>
public static class PlainConsole
{
    private const string TerminalVariable = "TERM";

    /// <summary>Call this before any other use of <see cref="Console"/>.</summary>
    /// <remarks>
    /// At its first use, the console looks up the terminal's codes, and sends the one for "application mode". No
    /// switch turns that off, but an unknown terminal has no codes.
    /// </remarks>
    public static void Initialize()
    {
        var terminal = Environment.GetEnvironmentVariable(TerminalVariable);
        if (OperatingSystem.IsWindows() || Console.IsOutputRedirected || terminal is null)
        {
            return;
        }

        Environment.SetEnvironmentVariable(TerminalVariable, null);
        _ = Console.WindowWidth;
        Environment.SetEnvironmentVariable(TerminalVariable, terminal);
    }
}
