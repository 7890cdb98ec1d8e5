using System.Diagnostics;
using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>Finds and runs the programs that the scenarios need.</summary>
internal static class Programs
{
    /// <summary>Whether <c>VECTRON_BIN</c> points to a folder with natively compiled programs.</summary>
    public static bool AreNative => TestedPrograms.Folder is not null && !File.Exists(TestedPrograms.Server + ".dll");

    /// <summary>The path of <c>vectron-pd</c>.</summary>
    public static string CliPath => TestedPrograms.Folder is null
        ? Require("vectron-pd", "install it, or set VECTRON_BIN to the folder that .ci/native writes")
        : TestedPrograms.Cli;

    /// <summary>Checks that a program is on the PATH and returns its name.</summary>
    /// <exception cref="InvalidOperationException">The program is not installed. The message ends with
    /// <paramref name="installHint"/>.</exception>
    public static string Require(string program, string installHint) =>
        IsInstalled(program) ? program : throw new InvalidOperationException($"{program} is not on the PATH: {installHint}");

    /// <summary>Describes the measured build and its version.</summary>
    public static async Task<string> DescribeAsync()
    {
        // The node prints, for example, "vectron-placementdriver 1.7.0+b4a2793847c7.1f2e3d4c".
        var server = TestedPrograms.Server;
        var version = (await RunAsync([TestedPrograms.GetLauncher(server), server, "-version"])).Split(' ', '+')[1];
        var kind = AreNative ? "native" : "JIT-compiled";
        return $"the {kind} programs of {version} ({RuntimeInformation.FrameworkDescription})";
    }

    /// <summary>Runs a command to completion and returns its output.</summary>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static Task<string> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken = default) =>
        RunAsync(command, exitCode => exitCode == 0, cancellationToken);

    /// <summary>Runs a command for which other exit codes than 0 can mean success too.</summary>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static async Task<string> RunAsync(
        IReadOnlyList<string> command, Func<int, bool> isSuccess, CancellationToken cancellationToken)
    {
        using var process = Process.Start(
            new ProcessStartInfo(command[0], command.Skip(1)) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return isSuccess(process.ExitCode)
                ? output
                : throw new InvalidOperationException($"{command[0]} exited with code {process.ExitCode}: {await errors}{output}");
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill();
            }
        }
    }

    /// <summary>Whether a program is on the PATH.</summary>
    public static bool IsInstalled(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program)));
}
