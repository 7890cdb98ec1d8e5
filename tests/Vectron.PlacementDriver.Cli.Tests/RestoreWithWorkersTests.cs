using System.Diagnostics;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// A driver is destroyed while workers run, and its backup is restored into a new one. The simulated workers follow
/// their lists as strictly as real ones, and the simulator fails if a worker deletes data that is still needed.
/// </summary>
[Trait("Category", "Long")]
public sealed class RestoreWithWorkersTests : IDisposable
{
    private const string Scenario = """
        {
          "about": "The driver is destroyed and restored while workers run.",
          "seed": 31, "workers": 4, "collections": 1,
          "steps": [
            { "at": "5s", "do": "driver", "fault": "backup" },
            { "at": "10s", "do": "driver", "fault": "restore", "for": "1s" },
            { "at": "30s", "do": "driver", "fault": "leave_freeze" },
            { "at": "50s", "do": "create", "collection": "after" },
          ],
          "end": { "within": "3m", "quiet": "15s" },
        }
        """;

    private static readonly string Simulator = Path.Combine(AppContext.BaseDirectory, "vectron-simulator.dll");

    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("vectron-pd-workers-");

    private string Backup => Path.Combine(directory.FullName, "backup.jsonl");

    [Fact]
    public async Task Restore_WhileWorkersRun_LosesNoData()
    {
        await using var oldCluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "4");
        await using var newCluster = ProcessCluster.Plan(3, "-cluster-id", "2");
        var scenarioFile = Path.Combine(directory.FullName, "story.json");
        await File.WriteAllTextAsync(scenarioFile, Scenario);
        using var workers = Start(scenarioFile, $"{AddressOf(oldCluster)},{AddressOf(newCluster)}");
        var output = workers.StandardOutput.ReadToEndAsync();
        var errorLines = new List<string>();

        while (await workers.StandardError.ReadLineAsync() is { } line)
        {
            errorLines.Add(line);
            if (line.StartsWith("now take a backup", StringComparison.Ordinal))
            {
                (await InProcess.RunAsync("backup", Backup, "--address", AddressOf(oldCluster))).ExitCode.Should().Be(0);
            }
            else if (line.StartsWith("now destroy the driver", StringComparison.Ordinal))
            {
                // Suspend the workers, because an operator would not point them at the new driver before the restore.
                Signals.Send(workers.Id, Signals.Stop);
                await ReplaceAsync(oldCluster, newCluster);
                Signals.Send(workers.Id, Signals.Continue);
            }
            else if (line.StartsWith("now unfreeze the cluster", StringComparison.Ordinal))
            {
                await Eventually.ResultAsync(
                    () => InProcess.RunAsync("freeze", "leave", "--yes", "--address", AddressOf(newCluster)), run => run.ExitCode == 0);
            }
        }

        await workers.WaitForExitAsync();
        workers.ExitCode.Should().Be(0, "{0}\n{1}", await output, string.Join('\n', errorLines));
        (await newCluster.StateHashesAsync()).Distinct().Should().ContainSingle();
    }

    public void Dispose() => directory.Delete(recursive: true);

    private async Task ReplaceAsync(ProcessCluster oldCluster, ProcessCluster newCluster)
    {
        foreach (var node in oldCluster.Nodes)
        {
            await node.KillAsync();
        }

        newCluster.StartAll();
        await newCluster.WaitUntilReadyAsync();
        var restored = await InProcess.RunAsync("restore", Backup, "--yes", "--address", AddressOf(newCluster));
        restored.ExitCode.Should().Be(0, restored.ToString());
    }

    private static Process Start(string scenarioFile, string addresses)
    {
        var start = new ProcessStartInfo(
            Environment.ProcessPath is { } host && Path.GetFileName(host) == "dotnet" ? host : "dotnet",
            [Simulator, "simulate", "--scenario", scenarioFile, "--address", addresses])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return Process.Start(start)!;
    }

    private static string AddressOf(ProcessCluster cluster) => string.Join(',', cluster.Nodes.Select(node => node.Addresses.Grpc));
}
