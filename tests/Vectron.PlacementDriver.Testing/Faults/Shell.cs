using System.Diagnostics;

namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>Runs system commands.</summary>
public static class Shell
{
    /// <summary>Whether this process may create namespaces and mounts.</summary>
    public static bool IsRoot { get; } = OperatingSystem.IsLinux() && Environment.UserName == "root";

    /// <summary>Returns why the given tools cannot be used on this machine, or null if they can.</summary>
    public static string? GetSkipReason(params string[] tools) =>
        !IsRoot ? "needs root"
        : tools.FirstOrDefault(tool => !IsInstalled(tool)) is { } missingTool ? $"needs {missingTool}"
        : null;

    /// <summary>Runs a command whose arguments are separated by spaces, and throws if it fails.</summary>
    public static async Task RunAsync(string command)
    {
        var (exitCode, output) = await TryRunAsync(command);
        if (exitCode != 0)
        {
            throw new InvalidOperationException($"'{command}' exited with code {exitCode}: {output}");
        }
    }

    /// <summary>Runs a command and returns its exit code and output. Does not throw if the command fails.</summary>
    public static async Task<(int Code, string Output)> TryRunAsync(string command)
    {
        var words = command.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var startInfo = new ProcessStartInfo(words[0], words[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        startInfo.Environment["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin";
        using var process = Process.Start(startInfo)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        await process.WaitForExitAsync(timeout.Token);
        return (process.ExitCode, await output + await error);
    }

    private static readonly string[] ToolFolders = ["/usr/sbin", "/sbin", "/usr/bin", "/bin"];

    private static bool IsInstalled(string tool) =>
        ToolFolders.Any(folder => File.Exists(Path.Combine(folder, tool)));
}
