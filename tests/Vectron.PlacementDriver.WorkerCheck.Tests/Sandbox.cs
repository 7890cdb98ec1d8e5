using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>A folder with a worker's program, in which vectron-worker-check runs with a TMPDIR of its own.</summary>
internal sealed class Sandbox : IDisposable
{
    public const string Reason = "starts programs through a shell";

    // Tests that run in a shell's background inherit ignored signals.
    private const string DefaultSignals = "--default-signal=INT,QUIT,HUP";

    private static readonly string CheckProgram = TestedPrograms.Folder is { } native
        ? Path.Combine(native, "workercheck", "vectron-worker-check")
        : Path.Combine(AppContext.BaseDirectory, "vectron-worker-check.dll");

    private Process? check;

    public Sandbox() => Directory.CreateDirectory(Temp);

    public string Folder { get; } = Directory.CreateTempSubdirectory("worker check ").FullName;

    public string Temp => Path.Combine(Folder, "tmp");

    public string Worker => Path.Combine(Folder, "worker");

    /// <summary>The process id and the flags of each start of the worker.</summary>
    public string[] Starts => File.ReadAllLines(Path.Combine(Folder, "starts"));

    /// <summary>Writes a shell script as the worker. Its variable "here" names this folder.</summary>
    public void WriteScript(string commands) =>
        WriteProgram($"#!/bin/sh\nhere='{Folder}'\necho \"$$ $*\" >>\"$here/starts\"\n{commands}\n");

    /// <summary>Writes a worker that runs some shell commands, and then becomes a stand-in.</summary>
    public void WriteStandIn(string before = "") => WriteStandIn(Defect.None, before);

    /// <summary>
    /// Writes a stand-in with a <see cref="Defect"/>, a <see cref="LearnerDefect"/> or a <see cref="SplitDefect"/>.
    /// </summary>
    public void WriteStandIn(Enum defect, string before = "") => WriteScript($"""
        {before}
        export DOTNET_EnableDiagnostics=0
        exec env {DefaultSignals} '{TestedPrograms.Dotnet}' '{typeof(StandInWorker).Assembly.Location}' {defect} "$@"
        """);

    /// <summary>Appends numbers to the worker, as Go's compiler stores the constants of a structure.</summary>
    public void AppendConstants(params long[] numbers) =>
        Shell("cat \"$1.new\" >>\"$1\"", MemoryMarshal.AsBytes<long>(numbers));

    public void WriteProgram(string content) => WriteProgram(Encoding.UTF8.GetBytes(content));

    public void WriteProgram(byte[] content) => Shell("cp \"$1.new\" \"$1\" && chmod +x \"$1\"", content);

    /// <summary>Checks the worker for some changes, with JSON output.</summary>
    public Task<CheckOutput> CheckAsync(params string[] changes) =>
        RunAsync(["worker", .. changes, "--output", "json"]);

    public async Task<CheckOutput> RunAsync(params string[] arguments)
    {
        string[] command = [DefaultSignals, TestedPrograms.GetLauncher(CheckProgram), CheckProgram, .. arguments];
        check?.Dispose();
        check = Process.Start(new ProcessStartInfo("env", command)
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["TMPDIR"] = Temp,
                ["DOTNET_EnableDiagnostics"] = "0",
                ["VECTRON_SHARED_PEBBLE"] = "0",
            },
        })!;
        var output = check.StandardOutput.ReadToEndAsync();
        var error = check.StandardError.ReadToEndAsync();
        await check.WaitForExitAsync().WaitAsync(Eventually.Limit);
        return new CheckOutput(check.ExitCode, await output, await error);
    }

    public void SignalCheck(int signal) => Signals.Send(check!.Id, signal);

    /// <summary>Asserts that all workers have ended, and that no folder is left but the one with the logs.</summary>
    public void AssertNothingIsLeft(string? logs = null)
    {
        var processIds = Starts.Select(line => int.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture));
        processIds.Should().NotBeEmpty().And.NotContain(id => Directory.Exists($"/proc/{id}"));
        Directory.GetFileSystemEntries(Temp).Should().Equal(logs is null ? [] : [logs]);
    }

    public void Dispose()
    {
        check?.Kill(entireProcessTree: true);
        check?.WaitForExit();
        check?.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    // A child process writes the program. If this process did, another test's fork could inherit the open file, and
    // the program could not start meanwhile (ETXTBSY).
    private void Shell(string command, ReadOnlySpan<byte> content)
    {
        File.WriteAllBytes($"{Worker}.new", content);
        using var shell = Process.Start("sh", ["-c", command, "sh", Worker]);
        shell.WaitForExit();
        shell.ExitCode.Should().Be(0);
    }
}
