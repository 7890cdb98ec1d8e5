using System.Diagnostics;

namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>
/// A background process that keeps its last lines of output for error messages. Dispose kills the process.
/// </summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private const int MaxRetainedLines = 20;

    private readonly Queue<string> lastLines = [];
    private readonly Process process;

    private ChildProcess(Process process) => this.process = process;

    /// <summary>The process id.</summary>
    public int Id => process.Id;

    /// <summary>Whether the process has ended.</summary>
    public bool HasExited => process.HasExited;

    /// <summary>The last lines of the process's output.</summary>
    public string LastLines
    {
        get
        {
            lock (lastLines)
            {
                return string.Join('\n', lastLines);
            }
        }
    }

    /// <summary>Starts a program.</summary>
    public static ChildProcess Start(string program, params string[] arguments)
    {
        var process = new Process
        {
            StartInfo = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true },
        };
        var child = new ChildProcess(process);
        process.OutputDataReceived += (_, line) => child.RecordLine(line.Data);
        process.ErrorDataReceived += (_, line) => child.RecordLine(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return child;
    }

    /// <summary>Starts this program again, with other arguments.</summary>
    public static ChildProcess StartSelf(params string[] arguments) => Start(
        Environment.ProcessPath is { } path && Path.GetFileName(path) == "dotnet" ? path : "dotnet", [typeof(ChildProcess).Assembly.Location, .. arguments]);

    /// <summary>Kills the process and waits until it has ended.</summary>
    public async Task KillAsync()
    {
        if (!process.HasExited)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        process.Dispose();
    }

    private void RecordLine(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (lastLines)
        {
            lastLines.Enqueue(line);
            if (lastLines.Count > MaxRetainedLines)
            {
                lastLines.Dequeue();
            }
        }
    }
}
