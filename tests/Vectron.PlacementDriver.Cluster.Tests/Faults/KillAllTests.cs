using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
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

    [Fact]
    public async Task KillAllAndRestartAMajority_Repeatedly_LosesNothing()
    {
        var (cycles, seconds) = (RunSettings.Number("VECTRON_CYCLES", DefaultCycles), RunSettings.Number("VECTRON_SECONDS", 3_600));
        var random = new Random(RunSettings.Number("VECTRON_SEED", 1));
        await using var cluster = await ProcessCluster.StartAsync(RunSettings.Nodes, "-shards-per-collection", "1", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        var acknowledged = new HashSet<string>(StringComparer.Ordinal);
        var startedAt = Stopwatch.GetTimestamp();
        var done = 0;
        for (; done < cycles && Stopwatch.GetElapsedTime(startedAt).TotalSeconds < seconds; done++)
        {
            var running = cluster.Nodes.Where(node => node.IsRunning).ToArray();
            await WriteUntilFirstAnswerAsync(running[random.Next(running.Length)], $"c{done}", acknowledged);
            foreach (var node in running)
            {
                node.Signal(Signals.Kill);
            }

            await Task.WhenAll(running.Select(node => node.WaitForExitAsync()));
            foreach (var node in cluster.Nodes.OrderBy(_ => random.Next()).Take((cluster.Nodes.Count / 2) + 1))
            {
                node.Start();
            }

            await Task.WhenAll(cluster.Nodes.Where(node => node.IsRunning).Select(node => node.WaitUntilReadyAsync()));
            foreach (var node in cluster.Nodes.Where(node => node.IsRunning))
            {
                (await node.CollectionsAsync()).Should().Contain(acknowledged, $"cycle {done}: node {node.NodeId} lost an acknowledged write");
            }
        }

        RunSettings.Keep(new { Cycles = done, Acknowledged = acknowledged.Count, Stopwatch.GetElapsedTime(startedAt).TotalSeconds });
        output.WriteLine($"{done} cycles in {Stopwatch.GetElapsedTime(startedAt).TotalSeconds:F0} s, {acknowledged.Count} acknowledged writes, 0 lost");
    }

    // Send several writes at once, so that batches are in flight when the first answer arrives.
    private static async Task WriteUntilFirstAnswerAsync(DriverProcess node, string prefix, HashSet<string> acknowledged)
    {
        while (true)
        {
            var writes = Enumerable.Range(0, ConcurrentWriters).Select(async i =>
            {
                var name = $"{prefix}-{i}";
                await node.Client.CreateCollectionAsync(
                    new CreateCollectionRequest { Name = name, Dimension = 4 }, deadline: DateTime.UtcNow.AddSeconds(5));
                return name;
            }).ToList();
            var first = await Task.WhenAny(writes);
            foreach (var write in writes.Where(write => write.IsCompletedSuccessfully))
            {
                acknowledged.Add(await write);
            }

            if (first.IsCompletedSuccessfully)
            {
                _ = Task.WhenAll(writes).ContinueWith(
                    static all => _ = all.Exception, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
                return;
            }

            try
            {
                await Task.WhenAll(writes);
            }
            catch (RpcException failed) when (failed.StatusCode is StatusCode.AlreadyExists)
            {
                return; // An earlier attempt succeeded, but its answer was lost.
            }
            catch (RpcException)
            {
                // An election is in progress. Try again.
            }
        }
    }
}
