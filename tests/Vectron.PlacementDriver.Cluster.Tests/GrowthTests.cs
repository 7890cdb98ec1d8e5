using System.Collections.Concurrent;
using System.Text.Json;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>A cluster that outgrows its memory warns, refuses to grow, and keeps serving.</summary>
[Trait("Category", "Long")]
public sealed class GrowthTests : IAsyncLifetime
{
    private readonly ProcessCluster cluster = ProcessCluster.Create(
        3, "-shards-per-collection", "256", "-unhealthy-after", "30m", "-down-after", "40m",
        "-first-routes-wait", "0s");

    // The JSON of each worker's latest assignment list.
    private readonly ConcurrentDictionary<string, string> lists = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<Status> failedRoutes = [];
    private ulong appliedIndex = 10;

    private DriverProcess Node => cluster.Nodes[0];

    public async Task InitializeAsync()
    {
        // In hexadecimal: 64 MiB for the last node, and 96 MiB for the others. The smallest heap decides.
        foreach (var node in cluster.Nodes)
        {
            node.Environment["DOTNET_GCHeapHardLimit"] = node.NodeId == 3 ? "4000000" : "6000000";
        }

        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
    }

    public async Task DisposeAsync() => await cluster.DisposeAsync();

    // Three workers have long assignment lists.
    [LinuxTheory("sends signals")]
    [InlineData(24)]
    [InlineData(3)]
    public async Task Cluster_ThatRefusesGrowth_SurvivesRestartsAndGrowsAgainAfterDeletions(int workerCount)
    {
        await StartWorkersAsync(workerCount);
        (await TryCreateAsync("old")).Should().BeNull();
        using var stop = new CancellationTokenSource();
        var gateway = AskForRoutesAsync(stop.Token);

        var count = await GrowUntilRefusedAsync();
        await StartWorkersAsync(workerCount);
        await RestartEachNodeAsync();
        await Eventually.TrueAsync(async () => await FindLimitAsync() is { Degrades: true }, () => Node.Output);
        (await TryCreateAsync("more")).Should().Contain("node 3");
        await TakeBackupAsync();
        for (var i = 0; i < count / 2; i++)
        {
            await DeleteAsync($"c{i}");
        }

        await Eventually.TrueAsync(
            async () =>
            {
                await SendHeartbeatsAsync();
                return await FindLimitAsync() is null;
            },
            () => "the warning should end");
        (await TryCreateAsync("more")).Should().BeNull();

        await stop.CancelAsync();
        (await gateway).Should().BePositive();
        failedRoutes.Should().BeEmpty();
        cluster.Nodes.Should().AllSatisfy(node => node.Output.Should().NotContainAny("OutOfMemory", "out of memory"));
        cluster.Nodes.Should().OnlyContain(node => node.IsRunning);
    }

    private async Task<int> GrowUntilRefusedAsync()
    {
        var wasWarned = false;
        var count = 0;
        for (; await TryCreateAsync($"c{count}") is null; count++)
        {
            count.Should().BeLessThan(50, "the heap is too small for that many collections");
            await SendHeartbeatsAsync();
            wasWarned |= await FindLimitAsync() is { Degrades: false };
        }

        wasWarned.Should().BeTrue();
        return count;
    }

    // Returns the refusal for lack of memory; null if the collection exists now.
    private async Task<string?> TryCreateAsync(string name)
    {
        var status = await CallAsync(
            () => Node.Client.CreateCollectionAsync(new() { Name = name, Dimension = 8 }).ResponseAsync,
            status => status.StatusCode == StatusCode.AlreadyExists
                || status.Detail.Contains("memory", StringComparison.Ordinal));
        return status.StatusCode == StatusCode.ResourceExhausted ? status.Detail : null;
    }

    private Task<Status> DeleteAsync(string name) => CallAsync(
        () => Node.Client.DeleteCollectionAsync(new() { Name = name }).ResponseAsync,
        status => status.StatusCode == StatusCode.NotFound);

    // Repeats a call until it succeeds or fails for good, because a busy machine can cause an election.
    private async Task<Status> CallAsync(Func<Task> call, Func<Status, bool>? isFinal = null)
    {
        var status = Status.DefaultSuccess;
        await Eventually.TrueAsync(
            async () =>
            {
                var failure = await Record.ExceptionAsync(call);
                status = failure is null ? Status.DefaultSuccess : Assert.IsType<RpcException>(failure).Status;
                return failure is null || isFinal?.Invoke(status) == true;
            },
            () => $"the call should end, but failed with {status}\n{Node.Output}");
        return status;
    }

    // Waits until all members answer, because a silent member's limit does not count.
    private async Task<HealthFinding?> FindLimitAsync()
    {
        var status = new GetClusterStatusResponse();
        await Eventually.TrueAsync(
            async () =>
            {
                await CallAsync(async () => status = await Node.ClusterClient.GetClusterStatusAsync(new()));
                return status.Nodes.All(node => node.Problem.Length == 0);
            },
            () => $"all members should answer: {status.Nodes}");
        return status.Health.NodeFindings.SingleOrDefault(finding => finding.Check == "limits");
    }

    private async Task StartWorkersAsync(int workerCount)
    {
        await Task.WhenAll(Enumerable.Range(0, workerCount).Select(number => CallAsync(async () =>
        {
            var worker = await Node.Client.RegisterWorkerAsync(
                new() { GrpcAddress = $"worker-{number}:1", RaftAddress = $"worker-{number}:2" });
            lists[worker.WorkerId] = "[]";
        })));

        // The first heartbeat reports no shards, and the second all of them.
        await SendHeartbeatsAsync();
        await SendHeartbeatsAsync();
    }

    private Task<Status[]> SendHeartbeatsAsync()
    {
        appliedIndex += 25;
        return Task.WhenAll(lists.Keys.Select(id => CallAsync(async () =>
        {
            var response = await Node.Client.HeartbeatAsync(CreateHeartbeat(id));
            response.Ok.Should().BeTrue(response.Message);
            lists[id] = response.Message;
        })));
    }

    // A shard's first replica leads it, and every shard takes writes.
    private HeartbeatRequest CreateHeartbeat(string workerId)
    {
        var heartbeat = new HeartbeatRequest { WorkerId = workerId };
        using var list = JsonDocument.Parse(lists[workerId]);
        foreach (var shard in list.RootElement.EnumerateArray().Select(entry => entry.GetProperty("shard_info")))
        {
            var id = shard.GetProperty("shard_id").GetUInt64();
            var epoch = shard.GetProperty("epoch").GetUInt64();
            var leaderId = shard.GetProperty("replicas")[0].GetUInt64();
            heartbeat.RunningShards.Add(id);
            heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = id, LeaderId = leaderId });
            heartbeat.ShardProgress.Add(
                new ShardProgressInfo { ShardId = id, AppliedIndex = appliedIndex, ShardEpoch = epoch });
        }

        return heartbeat;
    }

    private async Task RestartEachNodeAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            node.SendSignal(Signals.Terminate);
            (await node.WaitForExitAsync()).Should().Be(0, node.Output);
            node.Start();
            await node.WaitUntilReadyAsync();
            await SendHeartbeatsAsync();
        }
    }

    private Task<Status> TakeBackupAsync() => CallAsync(async () =>
    {
        using var channel = Grpc.Net.Client.GrpcChannel.ForAddress($"http://{cluster.Nodes[^1].Addresses.Grpc}");
        using var backup = new BackupService.BackupServiceClient(channel).TakeBackup(
            new() { MaxVersion = Client.PlacementDriverAdmin.NewestBackupVersion });
        var parts = await backup.ResponseStream.ReadAllAsync().ToListAsync();
        parts.Sum(part => part.Data.Length).Should().BeGreaterThan(100_000);
    });

    // Asks the nodes in turn, and returns the number of answers. A node is unavailable while it restarts.
    private async Task<int> AskForRoutesAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var answerCount = 0;
        for (var i = 0; await timer.WaitForNextTickAsync(CancellationToken.None) && !stop.IsCancellationRequested; i++)
        {
            try
            {
                await cluster.Nodes[i % cluster.Nodes.Count].Client.GetCollectionStatusAsync(
                    new() { Name = "old" }, cancellationToken: CancellationToken.None);
                answerCount++;
            }
            catch (RpcException failure) when (failure.StatusCode != StatusCode.Unavailable)
            {
                failedRoutes.Enqueue(failure.Status);
            }
            catch (RpcException)
            {
                // A gateway would ask another node.
            }
        }

        return answerCount;
    }
}
