using System.Diagnostics;
using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>The process of one start of a worker.</summary>
internal sealed partial class LabProcess : IDisposable
{
    private const int QuitSignal = 3;

    // The shell opens the log and becomes the worker. Through a pipe, a line could still be on its way when a recipe
    // reads the log, and a missing line lets a change pass.
    private const string Launcher = $"""unset PWD; exec "$0" "$@" </dev/null >>{WorkerHome.LogName} 2>&1""";

    private readonly Process process;
    private int exitCode;

    /// <summary>Starts a program with the given variables and the caller's PATH, and no others.</summary>
    public LabProcess(
        string program, IEnumerable<string> flags, IEnumerable<(string Name, string Value)> variables, WorkerHome home)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", Launcher, program, .. flags])
        {
            WorkingDirectory = home.Folder,
        };
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        start.Environment["TMPDIR"] = home.TempPath;
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        process = Process.Start(start)!;
        Exit = WaitForExitAsync();
    }

    /// <summary>Completes when the process has ended.</summary>
    public Task Exit { get; }

    /// <summary>The exit code, or null while the process runs. A signal gives 128 plus its number.</summary>
    public int? ExitCode => Exit.IsCompleted ? exitCode : null;

    /// <summary>Kills the process and its children, so that it flushes nothing.</summary>
    public Task KillAsync()
    {
        if (!Exit.IsCompleted)
        {
            process.Kill(entireProcessTree: true);
        }

        return Exit;
    }

    /// <summary>Sends SIGQUIT, at which a Go program logs all its goroutines and exits.</summary>
    public void Quit()
    {
        // The call fails only if the process has just ended, and its log then shows why.
        if (!Exit.IsCompleted)
        {
            _ = SendSignal(process.Id, QuitSignal);
        }
    }

    /// <summary>Returns the most memory that the process has had, in MB, or null if it has ended.</summary>
    public double? ReadPeakMegabytes()
    {
        // The line has the form "VmHWM:   1234 kB".
        var line = ReadProcFile("status").Split('\n')
            .FirstOrDefault(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        return long.TryParse(line?["VmHWM:".Length..^"kB".Length], out var kilobytes) ? kilobytes / 1024.0 : null;
    }

    /// <summary>Whether the main thread is known to have a child process.</summary>
    public bool HasChild() => !string.IsNullOrWhiteSpace(ReadProcFile($"task/{process.Id}/children"));

    public void Dispose() => process.Dispose();

    private async Task WaitForExitAsync()
    {
        await process.WaitForExitAsync();
        exitCode = process.ExitCode;
    }

    private string ReadProcFile(string name)
    {
        try
        {
            return FileSizeLimit.SystemTable.ReadText($"/proc/{process.Id}/{name}");
        }
        catch (IOException)
        {
            // The process has ended, or this kernel lacks the file.
            return "";
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int processId, int signal);
}
