using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// Runs the commands of <c>docs/getting-started.md</c> in order. They run in their own Linux namespaces, so they can
/// use the ports that the guide specifies.
/// </summary>
public sealed partial class GettingStartedTests : IDisposable
{
    // Redefines "dotnet run" to start the programs that were built with the tests. The guide does not use the native
    // builds, so this test does not use them either.
    private const string ScriptPrelude = """
        PATH=$PATH:/usr/sbin:/sbin
        ip link set lo up
        shopt -s expand_aliases
        dotnet() {
          case "$*" in
            *PlacementDriver.Server*) program=vectron-placementdriver ;;
            *PlacementDriver.Simulator*) program=vectron-simulator ;;
            *PlacementDriver.Cli*) program=vectron-pd ;;
          esac
          while [ $# -gt 0 ] && [ "$1" != -- ]; do shift; done
          "$HOST" "$PROGRAMS/$program.dll" "${@:2}"
        }
        await() { until "$@" >/dev/null 2>&1; do sleep 0.2; done; }
        has_workers() { dotnet PlacementDriver.Cli -- status | grep -F '(5 up)'; }
        """;

    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("getting-started-");

    public void Dispose() => directory.Delete(recursive: true);

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Commands_RunInOrder_AllSucceed()
    {
        Skip.If((await RunScriptAsync("curl --version")).ExitCode != 0, "this test needs curl, ip, and permission to create namespaces");
        var page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "getting-started.md"));
        string[] blocks = [.. CodeBlockRegex().Matches(page).Select(match => ExtractCommands(match.Groups[1].Value))];
        blocks.Should().HaveCount(6);

        var singleNodeRun = await RunScriptAsync($"""
            {blocks[0]} >node.log &
            await curl -f localhost:8001/readyz
            {blocks[1]}
            {blocks[2]} &
            simulator=$!
            await has_workers
            {blocks[3]}
            wait $simulator
            """);
        singleNodeRun.ExitCode.Should().Be(0, singleNodeRun.ToString());
        singleNodeRun.Output.Should().Contain(".simulated:").And.Contain("passed: every shard has a leader");

        var threeNodeRun = await RunScriptAsync($"""
            {blocks[4]}
            for id in 1 2 3; do node $id >node$id.log & done
            for id in 1 2 3; do await curl -f localhost:800$id/readyz; done
            {blocks[5]}
            """);
        threeNodeRun.ExitCode.Should().Be(0, threeNodeRun.ToString());
        threeNodeRun.Output.Should().Contain("passed: every shard has a leader");
    }

    [GeneratedRegex("```\n(.*?)\n```", RegexOptions.Singleline)]
    private static partial Regex CodeBlockRegex();

    // If a block starts with a prompt, only its first line is a command. The rest is output.
    private static string ExtractCommands(string block) =>
        (block.StartsWith("$ ", StringComparison.Ordinal) ? block[2..block.IndexOf('\n', StringComparison.Ordinal)] : block)
        .Replace("--duration 2m", "--duration 45s", StringComparison.Ordinal);

    // The script is the first process of its PID namespace, so the nodes are killed when it ends.
    private async Task<CliRun> RunScriptAsync(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo(
            "timeout", ["-s", "KILL", "5m", "unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc", "bash", "-ec", $"{ScriptPrelude}\n{script}"])
        {
            WorkingDirectory = directory.FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["HOST"] = Cluster.Tests.TestedPrograms.Dotnet, ["PROGRAMS"] = AppContext.BaseDirectory },
        })!;
        var (output, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        await shell.WaitForExitAsync();
        return new CliRun(shell.ExitCode, await output, await errors);
    }
}
