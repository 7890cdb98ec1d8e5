using System.Diagnostics;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Runs the command line in a separate process.</summary>
internal static class CliProcess
{
    /// <summary>The path of the command line program, which <see cref="Host"/> runs.</summary>
    public static readonly string Program = TestedPrograms.Cli;

    /// <summary>The command that runs <see cref="Program"/>.</summary>
    public static readonly string Host = TestedPrograms.HostOf(Program);

    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(1);

    /// <summary>Starts the command line with redirected streams, as a script would.</summary>
    public static Process Start(params string[] arguments)
    {
        var start = new ProcessStartInfo(Host, [Program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        return Process.Start(start)!;
    }

    /// <summary>Runs the command line to completion with empty standard input.</summary>
    public static Task<CliRun> RunAsync(params string[] arguments) => RunAsync(ReadOnlyMemory<byte>.Empty, arguments);

    /// <summary>Runs the command line to completion with the given standard input.</summary>
    public static async Task<CliRun> RunAsync(ReadOnlyMemory<byte> input, string[] arguments)
    {
        using var process = Start(arguments);
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.StandardInput.BaseStream.WriteAsync(input);
        process.StandardInput.Close();
        using var timeout = new CancellationTokenSource(WaitLimit);
        try
        {
            await process.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            throw new TimeoutException($"vectron-pd {string.Join(' ', arguments)} did not end; it printed {await output}{await errors}");
        }

        return new CliRun(process.ExitCode, await output, await errors);
    }
}
