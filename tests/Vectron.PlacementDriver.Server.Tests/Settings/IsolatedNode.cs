using System.Diagnostics;
using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>
/// Starts a node in a root folder and a network of its own, so that fixed paths, ports and host names work as written.
/// </summary>
internal sealed class IsolatedNode : IDisposable
{
    private const string Namespaces = "--map-root-user --mount --net";

    // Its arguments are the root, the program's folder, where to mount that, .NET's folder, and then the command.
    private const string Script = """
        set -e; PATH=$PATH:/usr/sbin:/sbin; root=$1
        share() { mkdir -p "$root$2"; mount --rbind "$1" "$root$2"; }
        for folder in /usr /bin /lib /lib64 /proc /sys /dev "$4"; do
            [ ! -d "$folder" ] || share "$folder" "$folder"
        done
        share "$2" "$3"; ip link set lo up; shift 4
        exec chroot "$root" /usr/bin/env -i "$@"
        """;

    private readonly string root = Directory.CreateTempSubdirectory("vectron-pd-root-").FullName;

    public IsolatedNode()
    {
        WriteFile("/etc/hosts", "127.0.0.1 localhost\n");
        Directory.CreateDirectory(root + "/tmp");
    }

    /// <summary>Whether this machine has the tools, and lets this user create namespaces.</summary>
    public static bool IsSupported()
    {
        if (!OperatingSystem.IsLinux())
        {
            return false;
        }

        using var probe = Process.Start(
            "sh", ["-c", $"PATH=$PATH:/usr/sbin:/sbin; unshare {Namespaces} ip link set lo up 2>/dev/null"]);
        probe.WaitForExit();
        return probe.ExitCode == 0;
    }

    public void WriteFile(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(root + path)!);
        File.WriteAllText(root + path, text);
    }

    /// <summary>Runs the node until it listens or ends, and returns what it has printed.</summary>
    /// <param name="command">The program's path and its flags.</param>
    /// <param name="variables">The whole environment.</param>
    /// <param name="workingDirectory">The working directory.</param>
    public async Task<List<string>> RunAsync(
        string[] command, Dictionary<string, string> variables, string workingDirectory)
    {
        Directory.CreateDirectory(root + workingDirectory);
        var dotnetFolder = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        string[] program = TestedPrograms.Folder is null
            ? [$"{dotnetFolder}/dotnet", command[0] + ".dll"]
            : [command[0]];
        string[] arguments =
        [
            .. Namespaces.Split(' '), "sh", "-c", $"exec 2>&1; {Script}", "sh",
            root, Path.GetDirectoryName(TestedPrograms.Server)!, Path.GetDirectoryName(command[0])!, dotnetFolder,
            "-C", workingDirectory, .. variables.Select(variable => $"{variable.Key}={variable.Value}"),
            .. program, .. command[1..],
        ];
        using var node = Process.Start(new ProcessStartInfo("unshare", arguments) { RedirectStandardOutput = true })!;
        try
        {
            using var limit = new CancellationTokenSource(Eventually.Limit);
            var lines = new List<string>();
            while (!lines.Exists(IsStartLine) && await node.StandardOutput.ReadLineAsync(limit.Token) is { } line)
            {
                lines.Add(line);
            }

            return lines;
        }
        finally
        {
            node.Kill();
            await node.WaitForExitAsync();
        }
    }

    /// <summary>Whether a line says that the node has opened all its ports.</summary>
    public static bool IsStartLine(string line) => line.Contains("clients connect to", StringComparison.Ordinal);

    // The shared folders were mounted only in the node's namespace, so they are empty here.
    public void Dispose() => Directory.Delete(root, recursive: true);
}
