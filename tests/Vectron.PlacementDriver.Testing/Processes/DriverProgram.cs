using System.Diagnostics;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>Runs the server program to completion.</summary>
public static class DriverProgram
{
    private static readonly string ProgramPath = TestedPrograms.Server;

    /// <summary>Runs the program with these arguments, for at most <see cref="Eventually.Limit"/>.</summary>
    public static Task<(int Code, string Output, string Error)> RunAsync(params string[] args) => RunWithTempDirectoryAsync(System.IO.Path.GetTempPath(), args);

    /// <summary>Runs the program with a different directory for temporary files.</summary>
    public static Task<(int Code, string Output, string Error)> RunWithTempDirectoryAsync(
        string tempDirectory, params string[] args) => RunWithVariableAsync("TMPDIR", tempDirectory, args);

    /// <summary>Runs the program with an additional environment variable.</summary>
    public static async Task<(int Code, string Output, string Error)> RunWithVariableAsync(
        string name, string value, params string[] args)
    {
        using var process = Process.Start(new ProcessStartInfo(TestedPrograms.GetLauncher(ProgramPath), [ProgramPath, .. args])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { [name] = value },
        })!;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        await process.WaitForExitAsync(timeout.Token);
        return (process.ExitCode, await output, await error);
    }
}
