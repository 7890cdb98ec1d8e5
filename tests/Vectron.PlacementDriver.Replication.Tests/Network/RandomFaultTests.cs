using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>
/// Runs real nodes, including the DotNext Raft library, under random delays, lost network messages, partitions, slow
/// disks and restarts. The seed determines the faults, but not thread scheduling or DotNext's timers. VECTRON_SEED sets
/// the first seed. VECTRON_NETWORK_RUNS sets the number of seeds in the long test.
/// </summary>
public sealed class RandomFaultTests(ITestOutputHelper output)
{
    private const int StepCount = 12;

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public Task LiveMajority_AfterRandomFaults_CommitsAndHasEveryAcknowledgedWrite(int nodeCount) =>
        RunSeedAsync(nodeCount, Seeds.First);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public async Task LiveMajority_WithMoreSeeds_CommitsAndHasEveryAcknowledgedWrite(int nodeCount)
    {
        foreach (var seed in Enumerable.Range(Seeds.First + 1, ReadIntEnvironmentVariable("VECTRON_NETWORK_RUNS", 4)))
        {
            await RunSeedAsync(nodeCount, seed);
        }
    }

    private static async Task InjectFaultAsync(MemoryCluster cluster, Random random)
    {
        var (randomNode, otherNode) = (cluster.Nodes[random.Next(cluster.Nodes.Length)], cluster.Nodes[random.Next(cluster.Nodes.Length)]);
        var node = random.Next(2) == 0 ? randomNode : cluster.Nodes.FirstOrDefault(IsRunningLeader) ?? randomNode;
        var severity = random.NextDouble();
        switch (random.Next(8))
        {
            case 0 or 1:
                await node.DisposeAsync();
                break;
            case 2:
                cluster.Isolate(node);
                break;
            case 3:
                cluster.BlockTraffic(node, otherNode);
                break;
            case 4:
                cluster.SetWriteDelay(node, TimeSpan.FromMilliseconds(1_200 * severity));
                break;
            case 5:
                (cluster.Network.Jitter, cluster.Network.LossRate) = (TimeSpan.FromMilliseconds(200 * severity), 0.05 * severity);
                break;
            default:
                await HealAsync(cluster, TimeSpan.Zero);
                break;
        }
    }

    private static async Task HealAsync(MemoryCluster cluster, TimeSpan writeDelay)
    {
        cluster.Network.Heal();
        (cluster.Network.Jitter, cluster.Network.LossRate) = (TimeSpan.FromMilliseconds(2), 0);
        foreach (var node in cluster.Nodes)
        {
            cluster.SetWriteDelay(node, writeDelay);
        }

        await Task.WhenAll(cluster.Nodes.Where(node => !node.IsRunning).Select(node => node.StartAsync()));
    }

    // Do not await each write, because a partitioned leader never answers.
    private static async Task WriteContinuouslyAsync(MemoryCluster cluster, ConcurrentQueue<string> acknowledgedKeys, CancellationToken stopWriting)
    {
        var writes = new List<Task>();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(40));
        while (!stopWriting.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            foreach (var leader in cluster.Nodes.Where(IsRunningLeader))
            {
                writes.Add(PutAsync(leader, $"key{writes.Count}"));
            }
        }

        await Task.WhenAll(writes);

        async Task PutAsync(TestNode leader, string key)
        {
            if (await leader.PutAsync(key, "1") is not null)
            {
                acknowledgedKeys.Enqueue(key);
            }
        }
    }

    private static bool IsRunningLeader(TestNode node) => node.IsRunning && node.Raft.IsLeader;

    private static int ReadIntEnvironmentVariable(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;

    private async Task RunSeedAsync(int nodeCount, int seed)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random((seed * 8) + nodeCount);
        await using var cluster = new MemoryCluster(nodeCount, seed, snapshotInterval: 50);
        var appliedEntries = new ConcurrentDictionary<(long Index, long Term, string Text), bool>();
        foreach (var node in cluster.Nodes)
        {
            node.State.OnApplied = (AppliedEntry entry) => appliedEntries[(entry.Index, entry.Term, System.Text.Encoding.UTF8.GetString(entry.Payload.ToArray()))] = true;
        }

        await cluster.StartAsync();
        var acknowledgedKeys = new ConcurrentQueue<string>(["first"]); // StartAsync wrote this key.
        using var stopWriting = new CancellationTokenSource();
        var writerTask = WriteContinuouslyAsync(cluster, acknowledgedKeys, stopWriting.Token);
        for (var step = 0; step < StepCount; step++)
        {
            await Task.Delay(random.Next(1_200)); // Let the current faults last for a while.
            await InjectFaultAsync(cluster, random);
        }

        // Keep only the smallest possible majority, and stop or isolate the other nodes. For odd seeds, the disks are
        // also slow.
        await stopWriting.CancelAsync();
        await HealAsync(cluster, TimeSpan.FromMilliseconds(seed % 2 * 250));
        var nodes = cluster.Nodes.ToArray();
        random.Shuffle(nodes);
        var majority = nodes[..((nodeCount / 2) + 1)];
        foreach (var failedNode in nodes.Except(majority))
        {
            cluster.Isolate(failedNode);
            await (random.Next(2) == 0 ? failedNode.DisposeAsync() : ValueTask.CompletedTask);
        }

        var startTimestamp = TimeProvider.System.GetTimestamp();
        _ = await cluster.CommitAsync(majority, "last");
        output.WriteLine($"committed after {TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds:F1} s; {acknowledgedKeys.Count} writes were acknowledged earlier");

        // The background writer may complete its last write after the write above.
        await writerTask;
        _ = await cluster.CommitAsync(majority, "end");
        await TestWait.UntilAsync(() => majority.All(node => node.State.Values.ContainsKey("end")));
        foreach (var node in majority)
        {
            node.State.Values.Keys.Should().Contain(acknowledgedKeys, $"no acknowledged write may be lost (seed {seed})");
        }

        appliedEntries.Keys.Select(entry => entry.Index).Should().OnlyHaveUniqueItems($"all nodes apply the same entries (seed {seed})");
        nodes.Should().NotContain(node => node.Raft.History.ConflictReason.Length > 0 || node.Raft.Failure.IsCompleted, cluster.RecentLogs);
    }
}
