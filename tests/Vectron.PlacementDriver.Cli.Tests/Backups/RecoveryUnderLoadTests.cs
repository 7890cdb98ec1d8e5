using System.Diagnostics;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>
/// Follows <c>docs/operate/backups.md</c> after the loss of all nodes, while workers and a gateway run on.
/// </summary>
[Trait("Category", "Long")]
public sealed class RecoveryUnderLoadTests : IAsyncLifetime
{
    private static readonly TimeSpan AgeAtLoss = TimeSpan.FromSeconds(40);

    private readonly string backups = Directory.CreateTempSubdirectory("vectron-pd-backups-").FullName;
    private ProcessCluster cluster = null!;

    private IEnumerable<string> Addresses => cluster.Nodes.Select(node => node.Addresses.Grpc);

    public async Task InitializeAsync() => cluster = await ProcessCluster.StartAsync(
        3, "-backup-dir", backups, "-shards-per-collection", "2", "-unhealthy-after", "10m");

    public async Task DisposeAsync()
    {
        await cluster.DisposeAsync();
        Directory.Delete(backups, recursive: true);
    }

    [Fact]
    public async Task CollectionNewerThanTheHourlyBackup_IsServedDuringTheFreezeAndKeepsItsReplicas()
    {
        await using var driver = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [.. Addresses],
        });
        await using var routes = new RouteCache(driver, new RouteCacheOptions { MaxStaleness = TimeSpan.FromHours(1) });
        await using var workers = new LiveWorkers(Addresses);
        await workers.AddAsync(3);

        // Workers ignore an empty list, so they could delete nothing without this collection.
        var older = await workers.CreateCollectionAsync("older");
        Fill(older);
        await Eventually.TrueAsync(() => cluster.Nodes.All(HasBackup));
        var newer = await workers.CreateCollectionAsync("newer");
        var age = Stopwatch.StartNew();
        Fill(newer);
        await using (var gateway = new ReadingGateway(driver, workers, newer))
        {
            await gateway.WaitForServedRoundsAsync(1);
            await Eventually.TrueAsync(() => age.Elapsed >= AgeAtLoss);
            await Eventually.TrueAsync(() => IsInNewestBackupAsync(newer), () => cluster.Nodes[0].Output);
            await LoseAllNodesAsync();
            await RestoreAsync();

            await RunUntilAsync(SchedulingReport.FreezeMayEnd, "scheduling");
            await ExpectGetsToSucceedAsync(gateway);
            await RepeatUntilAsync(["freeze", "leave", "--yes"], "is not frozen");
            await ExpectGetsToSucceedAsync(gateway);
        }

        await Eventually.ResultAsync(() => RunAsync("verify"), run => run.ExitCode == 0);
        await Eventually.ResultAsync(() => RunAsync("scrub", "--all"), run => run.ExitCode == 0);
        foreach (var worker in workers.All)
        {
            worker.GetVectorIds(older.Name).Order().Should().Equal(older.VectorIds.Order());
            worker.GetVectorIds(newer.Name).Order().Should().Equal(newer.VectorIds.Order());
        }

        async Task ExpectGetsToSucceedAsync(ReadingGateway gateway)
        {
            await workers.SendHeartbeatsAsync();
            await gateway.WaitForServedRoundsAsync(1);
            var refusedRounds = gateway.RefusedRounds;
            await gateway.WaitForServedRoundsAsync(10);
            gateway.RefusedRounds.Should().Be(refusedRounds);

            var status = await Eventually.ResultAsync(
                () => cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new()).ResponseAsync, _ => true);
            await routes.WaitForRevisionAsync(status.Revision).WaitAsync(Eventually.Limit);
            await gateway.GetAsync(routes.Table.Collections[newer.Name]);
        }
    }

    // The updates compact the logs, so a deleted replica could not get its vectors back.
    private static void Fill(LiveCollection collection) =>
        collection.Update(collection.Write(12).SelectMany(id => Enumerable.Repeat(id, 110)));

    private bool HasBackup(DriverProcess node) =>
        Directory.GetFiles(backups, $"*-node-{node.NodeId}-*.jsonl").Length > 0;

    private async Task<string> FindNewestBackupAsync() => (await Eventually.ResultAsync(
        () => InProcessCli.RunAsync("backup", "list", backups, "--newest"), run => run.ExitCode == 0)).Output.Trim();

    private async Task<bool> IsInNewestBackupAsync(LiveCollection collection)
    {
        try
        {
            var backup = await File.ReadAllTextAsync(await FindNewestBackupAsync());
            return backup.Contains($"\"{collection.Name}\"", StringComparison.Ordinal);
        }
        catch (FileNotFoundException)
        {
            // The node has just replaced it.
            return false;
        }
    }

    private async Task LoseAllNodesAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
            Directory.Delete(cluster.GetDataDirectory(node), recursive: true);
        }
    }

    private async Task RestoreAsync()
    {
        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
        var doctor = await RunUntilAsync("belong to a state that these nodes lack", "doctor");
        doctor.Output.Should().Contain("vectron-pd restore").And.NotContainAny("start workers", "freeze declare");
        await RepeatUntilAsync(["restore", await FindNewestBackupAsync(), "--yes"], "restored from a backup");
    }

    // On a busy machine a command can fail, or time out and still take effect. So 'scheduling' decides.
    private Task<string> RepeatUntilAsync(string[] command, string schedulingText) => Eventually.ResultAsync(
        async () =>
        {
            var run = await RunAsync(command);
            var scheduling = await RunAsync("scheduling");
            return scheduling.Output.Contains(schedulingText, StringComparison.Ordinal) ? "" : run.ToString();
        },
        failure => failure.Length == 0);

    private Task<CliRun> RunUntilAsync(string text, string command) =>
        Eventually.ResultAsync(() => RunAsync(command), run => run.Output.Contains(text, StringComparison.Ordinal));

    private Task<CliRun> RunAsync(params string[] command) =>
        InProcessCli.RunAsync([.. command, "--address", string.Join(',', Addresses)]);
}
