using Spectre.Console;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// The process's consoles. Results go to standard output, and everything else goes to standard error.
/// </summary>
internal static class Terminal
{
    private const int PipedWidth = 10_000;

    /// <summary>
    /// The console for progress, prompts and errors. They go to standard error, so that results can be piped.
    /// </summary>
    public static IAnsiConsole Errors { get; } = Create(Console.Error, Console.IsErrorRedirected);

    /// <summary>
    /// The console for results. When output is redirected, the console is made wide enough that lines never wrap.
    /// </summary>
    public static IAnsiConsole Results { get; } = Create(Console.Out, Console.IsOutputRedirected);

    /// <summary>Whether standard error is an interactive terminal, so that progress can be shown.</summary>
    public static bool ShowsProgress => !Console.IsErrorRedirected && Errors.Profile.Capabilities.Interactive;

    /// <summary>Whether both standard error and standard input are terminals, so that the user can answer prompts.</summary>
    public static bool IsInteractive => ShowsProgress && !Console.IsInputRedirected;

    /// <summary>Creates a console for a writer.</summary>
    public static IAnsiConsole Create(TextWriter writer, bool redirected)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(writer) });
        if (redirected)
        {
            console.Profile.Width = PipedWidth;
        }

        return console;
    }
}
