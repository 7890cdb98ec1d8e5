using System.Text;
using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// Runs the command line inside the test process. Starting a process takes half a second, and the tests run hundreds of
/// commands. Use <see cref="CliProcess"/> for standard input and binary output.
/// </summary>
internal static class InProcess
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(1);

    // Each run has its own writers, because several may run at once.
    private static readonly AsyncLocal<(StringWriter Output, StringWriter Errors)?> CurrentWriters = new();

    // The command line reads the console's writers only once, so they are replaced before the first run.
    static InProcess()
    {
        Console.SetOut(new Switch(Console.Out, static () => CurrentWriters.Value?.Output));
        Console.SetError(new Switch(Console.Error, static () => CurrentWriters.Value?.Errors));
    }

    public static async Task<CliRun> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        var running = Task.Run(() =>
        {
            CurrentWriters.Value = (output, errors);
            return CommandTree.RunAsync(arguments);
        });
        var code = await running.WaitAsync(RunTimeout);
        return new CliRun((int)code, output.ToString(), errors.ToString());
    }

    /// <summary>Writes to the current run's writer, or to the console outside a run.</summary>
    private sealed class Switch(TextWriter console, Func<TextWriter?> current) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => (current() ?? console).Write(value);

        public override void Write(string? value) => (current() ?? console).Write(value);

        public override void Write(char[] buffer, int index, int count) => (current() ?? console).Write(buffer, index, count);
    }
}
