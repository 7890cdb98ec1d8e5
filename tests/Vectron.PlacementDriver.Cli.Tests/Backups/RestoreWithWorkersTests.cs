using System.Diagnostics;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>
/// A driver is destroyed while workers run, and its backup is restored into a new one. The simulated workers follow
/// their assignment lists as strictly as real workers do. The simulator fails if a worker deletes data that is still
/// needed.
/// </summary>
[Trait("Category", "Long")]
public sealed class RestoreWithWorkersTests : IDisposable
{
    private const string ScenarioJson = """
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

    private static readonly string SimulatorPath = Path.Combine(AppContext.BaseDirectory, "vectron-simulator.dll");

    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("vectron-pd-workers-");

    private string BackupPath => Path.Combine(directory.FullName, "backup.jsonl");

    [LinuxFact("sends signals")]
    public async Task Restore_WhileWorkersRun_LosesNoData()
    {
        await using var oldCluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", "4");
        await using var newCluster = ProcessCluster.Create(3, "-cluster-id", "2");
        var scenarioFile = Path.Combine(directory.FullName, "scenario.json");
        await File.WriteAllTextAsync(scenarioFile, ScenarioJson);
        using var simulator = StartSimulator(scenarioFile, $"{GetAddresses(oldCluster)},{GetAddresses(newCluster)}");
        var output = simulator.StandardOutput.ReadToEndAsync();
        var errorLines = new List<string>();

        while (await simulator.StandardError.ReadLineAsync() is { } line)
        {
            errorLines.Add(line);
            if (line.StartsWith("now take a backup", StringComparison.Ordinal))
            {
                (await InProcessCli.RunAsync("backup", BackupPath, "--address", GetAddresses(oldCluster))).ExitCode.Should().Be(0);
            }
            else if (line.StartsWith("now destroy the driver", StringComparison.Ordinal))
            {
                // An operator would finish the restore before pointing the workers at the new driver. These workers
                // already have its addresses, so suspend them until the restore is done.
                Signals.Send(simulator.Id, Signals.Stop);
                await ReplaceClusterFromBackupAsync(oldCluster, newCluster);
                Signals.Send(simulator.Id, Signals.Continue);
            }
            else if (line.StartsWith("now unfreeze the cluster", StringComparison.Ordinal))
            {
                await Eventually.ResultAsync(
                    () => InProcessCli.RunAsync("freeze", "leave", "--yes", "--address", GetAddresses(newCluster)), run => run.ExitCode == 0);
            }
        }

        await simulator.WaitForExitAsync();
        simulator.ExitCode.Should().Be(0, "{0}\n{1}", await output, string.Join('\n', errorLines));
        (await newCluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
    }

    public void Dispose() => directory.Delete(recursive: true);

    private async Task ReplaceClusterFromBackupAsync(ProcessCluster oldCluster, ProcessCluster newCluster)
    {
        foreach (var node in oldCluster.Nodes)
        {
            await node.KillAsync();
        }

        newCluster.StartAll();
        await newCluster.WaitUntilReadyAsync();
        var restore = await InProcessCli.RunAsync("restore", BackupPath, "--yes", "--address", GetAddresses(newCluster));
        restore.ExitCode.Should().Be(0, restore.ToString());
    }

    private static Process StartSimulator(string scenarioFile, string addresses)
    {
        var startInfo = new ProcessStartInfo(
            Environment.ProcessPath is { } host && Path.GetFileName(host) == "dotnet" ? host : "dotnet",
            [SimulatorPath, "simulate", "--scenario", scenarioFile, "--address", addresses])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return Process.Start(startInfo)!;
    }

    private static string GetAddresses(ProcessCluster cluster) => string.Join(',', cluster.Nodes.Select(node => node.Addresses.Grpc));
}
