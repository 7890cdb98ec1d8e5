using Spectre.Console;

namespace Vectron.PlacementDriver.CommandLine;

/// <summary>
/// The process's consoles. Results go to standard output, and everything else goes to standard error.
/// </summary>
public static class Terminal
{
    private const int RedirectedWidth = 10_000;

    /// <summary>
    /// The console for progress, prompts and errors. It writes to standard error, so that results can be piped.
    /// </summary>
    public static IAnsiConsole StandardError { get; } = Create(Console.Error, Console.IsErrorRedirected);

    /// <summary>
    /// The console for results. When output is redirected, the console is made wide enough that lines never wrap.
    /// </summary>
    public static IAnsiConsole StandardOutput { get; } = Create(Console.Out, Console.IsOutputRedirected);

    /// <summary>Whether the results are JSON. Progress must then stay off the terminal that carries them.</summary>
    public static bool IsOutputJson { get; set; }

    /// <summary>Whether progress can be shown on standard error.</summary>
    public static bool CanShowProgress => IsErrorInteractive && (!IsOutputJson || Console.IsOutputRedirected);

    /// <summary>Whether both standard error and standard input are terminals, so that the user can answer prompts.</summary>
    public static bool IsInteractive => IsErrorInteractive && !Console.IsInputRedirected;

    /// <summary>Whether a user is present, and progress can be shown to them.</summary>
    public static bool IsWatched => IsInteractive && CanShowProgress;

    private static bool IsErrorInteractive =>
        !Console.IsErrorRedirected && StandardError.Profile.Capabilities.Interactive;

    /// <summary>Creates a console for a writer. Redirected output is always plain text.</summary>
    public static IAnsiConsole Create(TextWriter writer, bool isRedirected)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = isRedirected ? AnsiSupport.No : AnsiSupport.Detect,

            // The enrichers detect CI services, and turn colours on for some of them even in a pipe.
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = !isRedirected },
        });
        if (isRedirected)
        {
            console.Profile.Width = RedirectedWidth;
        }

        return console;
    }
}
