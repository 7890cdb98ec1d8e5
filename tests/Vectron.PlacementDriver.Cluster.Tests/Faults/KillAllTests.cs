using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Generators;
using Vectron.PlacementDriver.Testing.Processes;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Kills all nodes right after a write is acknowledged, restarts a random majority, and checks that the write survived.
/// VECTRON_NODES sets the cluster size, VECTRON_CYCLES the number of cycles, VECTRON_SECONDS the time limit and
/// VECTRON_SEED the seed.
/// </summary>
[Trait("Category", "Long")]
public sealed class KillAllTests(ITestOutputHelper output)
{
    private const int DefaultCycles = 3;
    private const int ConcurrentWriters = 4;

    [LinuxFact("sends signals")]
    public async Task KillAllAndRestartAMajority_Repeatedly_LosesNothing()
    {
        var (maxCycles, maxSeconds) = (RunSettings.GetInt32("VECTRON_CYCLES", DefaultCycles), RunSettings.GetInt32("VECTRON_SECONDS", 3_600));
        var random = new Random(Seeds.First);
        await using var cluster = await ProcessCluster.StartAsync(
            FaultTestCluster.NodeCount, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        var acknowledged = new HashSet<string>(StringComparer.Ordinal);
        var startedAt = Stopwatch.GetTimestamp();
        var completedCycles = 0;
        for (; completedCycles < maxCycles && Stopwatch.GetElapsedTime(startedAt).TotalSeconds < maxSeconds; completedCycles++)
        {
            var runningNodes = cluster.Nodes.Where(node => node.IsRunning).ToArray();
            await WriteUntilFirstAcknowledgementAsync(runningNodes[random.Next(runningNodes.Length)], $"c{completedCycles}", acknowledged);
            foreach (var node in runningNodes)
            {
                node.SendSignal(Signals.Kill);
            }

            await Task.WhenAll(runningNodes.Select(node => node.WaitForExitAsync()));
            foreach (var node in cluster.Nodes.OrderBy(_ => random.Next()).Take((cluster.Nodes.Count / 2) + 1))
            {
                node.Start();
            }

            await Task.WhenAll(cluster.Nodes.Where(node => node.IsRunning).Select(node => node.WaitUntilReadyAsync()));
            foreach (var node in cluster.Nodes.Where(node => node.IsRunning))
            {
                (await node.GetCollectionNamesAsync()).Should().Contain(acknowledged, $"node {node.NodeId} must not lose an acknowledged write (cycle {completedCycles})");
            }
        }

        RunSettings.AppendToReport(new { Cycles = completedCycles, Acknowledged = acknowledged.Count, Stopwatch.GetElapsedTime(startedAt).TotalSeconds });
        output.WriteLine($"{completedCycles} cycles in {Stopwatch.GetElapsedTime(startedAt).TotalSeconds:F0} s, {acknowledged.Count} acknowledged writes, 0 lost");
        output.WriteLine($"early elections: {cluster.Nodes.Sum(node => node.EarlyElectionCount)}");
    }

    // Send several writes at once, so that batches are in flight when the first response arrives.
    private static async Task WriteUntilFirstAcknowledgementAsync(DriverProcess node, string prefix, HashSet<string> acknowledged)
    {
        var stopwatch = Stopwatch.StartNew();
        while (true)
        {
            stopwatch.Elapsed.Should().BeLessThan(Eventually.Limit, "the cluster should acknowledge a write");
            var writes = Enumerable.Range(0, ConcurrentWriters).Select(async i =>
            {
                var name = $"{prefix}-{i}";
                await node.Client.CreateCollectionAsync(
                    new CreateCollectionRequest { Name = name, Dimension = 4 }, deadline: DateTime.UtcNow.AddSeconds(5));
                return name;
            }).ToList();
            var firstCompleted = await Task.WhenAny(writes);
            foreach (var write in writes.Where(write => write.IsCompletedSuccessfully))
            {
                acknowledged.Add(await write);
            }

            if (firstCompleted.IsCompletedSuccessfully)
            {
                _ = Task.WhenAll(writes).ContinueWith(
                    static all => _ = all.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
                return;
            }

            try
            {
                await Task.WhenAll(writes);
            }
            catch (RpcException error) when (error.StatusCode is StatusCode.AlreadyExists)
            {
                return; // An earlier attempt succeeded, but its response was lost.
            }
            catch (RpcException)
            {
                // An election is in progress. Try again.
            }
        }
    }
}
