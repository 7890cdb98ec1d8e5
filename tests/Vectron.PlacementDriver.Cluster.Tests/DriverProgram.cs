using System.Diagnostics;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Runs the server program to completion.</summary>
internal static class DriverProgram
{
    private static readonly string Path = TestedPrograms.Server;

    /// <summary>Runs the program with these arguments, for at most <see cref="Eventually.Limit"/>.</summary>
    public static Task<(int Code, string Output, string Error)> RunAsync(params string[] args) => RunWithTempAsync(System.IO.Path.GetTempPath(), args);

    /// <summary>Runs the program with a different directory for temporary files.</summary>
    public static async Task<(int Code, string Output, string Error)> RunWithTempAsync(string temp, params string[] args)
    {
        using var process = Process.Start(new ProcessStartInfo(TestedPrograms.HostOf(Path), [Path, .. args])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["TMPDIR"] = temp },
        })!;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var limit = new CancellationTokenSource(Eventually.Limit);
        await process.WaitForExitAsync(limit.Token);
        return (process.ExitCode, await output, await error);
    }
}
