using System.Diagnostics;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>Runs the CLI in a separate process.</summary>
internal static class CliProcess
{
    /// <summary>The path of the CLI program, which <see cref="LauncherPath"/> runs.</summary>
    public static readonly string ProgramPath = TestedPrograms.Cli;

    /// <summary>The executable that runs <see cref="ProgramPath"/>.</summary>
    public static readonly string LauncherPath = TestedPrograms.GetLauncher(ProgramPath);

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Starts the CLI with redirected streams, as a script would.</summary>
    public static Process Start(params string[] arguments)
    {
        var startInfo = new ProcessStartInfo(LauncherPath, [ProgramPath, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        return Process.Start(startInfo)!;
    }

    /// <summary>Runs the CLI to completion with empty standard input.</summary>
    public static Task<CliRun> RunAsync(params string[] arguments) => RunAsync(ReadOnlyMemory<byte>.Empty, arguments);

    /// <summary>Runs the CLI to completion with the given standard input.</summary>
    public static async Task<CliRun> RunAsync(ReadOnlyMemory<byte> input, string[] arguments)
    {
        using var process = Start(arguments);
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.StandardInput.BaseStream.WriteAsync(input);
        process.StandardInput.Close();
        using var timeout = new CancellationTokenSource(ExitTimeout);
        try
        {
            await process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            throw new TimeoutException($"vectron-pd {string.Join(' ', arguments)} did not exit in time; its output was: {await output}{await errors}");
        }

        return new CliRun(process.ExitCode, await output, await errors);
    }
}
