using System.Diagnostics;
using System.Text.Json;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// This build's command line must report the damage in a released cluster whose workers 3 and 4 of four are silent.
/// </summary>
[Trait("Category", "Long")]
public sealed class DamagedReleaseTests
{
    private const int WorkerCount = 4;

    private static readonly ulong[] LiveWorkerIds = [1, 2];

    [LinuxFact("runs a shell script")]
    public async Task CommandLine_AgainstARunningRelease_ReportsTheDamage()
    {
        await using var cluster = ProcessCluster.Create(1, "-shards-per-collection", "4", "-unhealthy-after", "1h");
        var node = cluster.Nodes[0];
        node.Program = await ReleasedProgram.GetPathAsync();
        node.Start();
        await node.WaitUntilReadyAsync();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [node.Addresses.Grpc], CallTimeout = Eventually.Limit });
        await CreateDamagedClusterAsync(client);

        await CheckCommandsAsync(node.Addresses.Grpc);
    }

    private static async Task CheckCommandsAsync(string address)
    {
        var doctor = await RunAsync(address, expectedExitCode: 7, "doctor");
        var findings = doctor.GetProperty("findings").EnumerateArray().ToLookup(finding => finding.GetProperty("check").GetString());
        findings["worker-down"].SelectMany(finding => GetIds(finding, "workerIds")).Should().Equal(3, 4);
        findings.Select(group => group.Key).Should().Contain(["shards-no-majority", "shards-leaderless", "replication-factor", "node-redundancy"]);

        var status = await RunAsync(address, expectedExitCode: 0, "status");
        status.GetProperty("health").GetString().Should().Be("degraded");
        status.GetProperty("problems").EnumerateArray().Select(problem => problem.GetString()).Should().ContainMatch("worker 3 *").And.ContainMatch("worker 4 *");

        // Each shard has three replicas on four workers, so each has lost at least one.
        var shards = (await RunAsync(address, expectedExitCode: 0, "shards", "--problems")).GetProperty("shards").EnumerateArray().ToArray();
        shards.Should().HaveCount(4).And.OnlyContain(
            shard => shard.GetProperty("health").GetString() == (GetIds(shard, "replicas").Intersect(LiveWorkerIds).Count() == 2 ? "reduced" : "no majority"));

        var collection = (await RunAsync(address, expectedExitCode: 0, "collections")).GetProperty("collections")[0];
        collection.GetProperty("underReplicatedShards").GetInt32().Should().Be(4);
        collection.GetProperty("ledShards").GetInt32().Should().BePositive().And.Be(shards.Count(shard => LiveWorkerIds.Contains(shard.GetProperty("leaderId").GetUInt64())));

        var workers = (await RunAsync(address, expectedExitCode: 0, "workers")).GetProperty("workers");
        workers.EnumerateArray().Select(worker => worker.GetProperty("health").GetString()).Should().Equal("up", "up", "silent", "silent");
    }

    private static async Task CreateDamagedClusterAsync(PlacementDriverClient client)
    {
        ulong[] workerIds = [.. Enumerable.Range(1, WorkerCount).Select(id => (ulong)id)];
        foreach (var id in workerIds)
        {
            await client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"worker-{id}:9190", RaftAddress = $"worker-{id}:9191" });
        }

        await SendHeartbeatsAsync(client, workerIds);
        await client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await SendHeartbeatsAsync(client, workerIds);
        await SetUnhealthyAfterAsync(client, 2_000);
        await Eventually.ResultAsync(
            async () =>
            {
                await SendHeartbeatsAsync(client, LiveWorkerIds);
                return (await client.GetPictureAsync(new WatchRequest())).Workers.Values;
            },
            workers => workers.All(worker => LiveWorkerIds.Contains(worker.WorkerId) || !worker.Healthy));

        // On a slow machine the other workers may have timed out too. The final heartbeats make them healthy again.
        await SetUnhealthyAfterAsync(client, 3_600_000);
        await SendHeartbeatsAsync(client, LiveWorkerIds);
    }

    // The shards take turns in which replica leads, so that both live and silent workers lead some.
    private static async Task SendHeartbeatsAsync(PlacementDriverClient client, ulong[] workerIds)
    {
        var shards = (await client.GetPictureAsync(new WatchRequest())).Shards.Values;
        foreach (var id in workerIds)
        {
            var running = shards.Where(shard => shard.Replicas.Contains(id)).ToArray();
            await client.HeartbeatAsync(new HeartbeatRequest
            {
                WorkerId = $"{id}",
                RunningShards = { running.Select(shard => shard.ShardId) },
                ShardLeaderInfo =
                {
                    running.Select(shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.ShardId % 2 == 0 ? shard.Replicas.Min() : shard.Replicas.Max() }),
                },
            });
        }
    }

    private static async Task SetUnhealthyAfterAsync(PlacementDriverClient client, long milliseconds) =>
        await client.Admin.UpdateSettingsAsync(new UpdateSettingsRequest { By = "test", Values = { ["unhealthy_after_ms"] = milliseconds } });

    private static IEnumerable<ulong> GetIds(JsonElement element, string name) => element.GetProperty(name).EnumerateArray().Select(id => id.GetUInt64());

    private static async Task<JsonElement> RunAsync(string address, int expectedExitCode, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(
            TestedPrograms.GetLauncher(TestedPrograms.Cli), [TestedPrograms.Cli, .. arguments, "-o", "json", "--address", address, "--timeout", "1m"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        process.ExitCode.Should().Be(expectedExitCode, "{0} printed:\n{1}{2}", arguments[0], output, await errors);
        return JsonElement.Parse(output);
    }
}
