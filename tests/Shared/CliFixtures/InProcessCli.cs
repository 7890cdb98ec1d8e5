using System.Text;
using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>
/// Runs the CLI inside the test process, because starting a process takes half a second and the tests run hundreds of
/// commands. Use <see cref="CliProcess"/> when a test needs standard input or binary output.
/// </summary>
internal static class InProcessCli
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(1);

    // Each run has its own writers, because several commands may run at once.
    private static readonly AsyncLocal<(StringWriter Output, StringWriter Errors, StringWriter Hints)?>
        CurrentWriters = new();

    // The CLI caches Console.Out and Console.Error, so both must be replaced before the first run.
    static InProcessCli()
    {
        Console.SetOut(new RedirectingWriter(Console.Out, static () => CurrentWriters.Value?.Output));
        Console.SetError(new RedirectingWriter(Console.Error, static () => CurrentWriters.Value?.Errors));
        CommandOutput.Hints = new RedirectingWriter(TextWriter.Null, static () => CurrentWriters.Value?.Hints);
    }

    public static Task<CliRun> RunAsync(params string[] arguments) =>
        CaptureAsync(() => CommandTree.RunAsync(arguments));

    /// <summary>Runs a part of the CLI, and collects what it prints.</summary>
    /// <param name="run">The part.</param>
    /// <param name="onHint">Gets each hint that a terminal would show, as soon as it is written.</param>
    public static async Task<CliRun> CaptureAsync(Func<Task<ExitCode>> run, Action<string>? onHint = null)
    {
        using var output = new StringWriter();
        using var errors = new StringWriter();
        using var hints = new ObservedWriter(onHint);
        var runTask = Task.Run(() =>
        {
            CurrentWriters.Value = (output, errors, hints);
            return run();
        });
        var exitCode = await runTask.WaitAsync(RunTimeout);
        return new CliRun((int)exitCode, output.ToString(), errors.ToString()) { Hints = hints.ToString() };
    }

    private sealed class ObservedWriter(Action<string>? onWrite) : StringWriter
    {
        public override void Write(string? value)
        {
            base.Write(value);
            onWrite?.Invoke(value ?? "");
        }
    }

    /// <summary>Writes to the current run's writer, or to the console outside a run.</summary>
    private sealed class RedirectingWriter(TextWriter console, Func<TextWriter?> getCurrentWriter) : TextWriter
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => (getCurrentWriter() ?? console).Write(value);

        public override void Write(string? value) => (getCurrentWriter() ?? console).Write(value);

        public override void Write(char[] buffer, int index, int count) => (getCurrentWriter() ?? console).Write(buffer, index, count);
    }
}
