using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>
/// Runs the real DotNext under seeded delays, losses, partitions, slow disks and restarts. The seed determines the
/// faults, but not thread scheduling or DotNext's timers. VECTRON_NETWORK_RUNS sets the number of seeds in the long
/// run, and VECTRON_SEED the first seed.
/// </summary>
public sealed class RandomFaultTests(ITestOutputHelper output)
{
    private const int Steps = 12;

    private static readonly int First = ReadIntVariable("VECTRON_SEED", 1);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public Task LiveMajority_AfterRandomFaults_CommitsAndHasEveryAcknowledgedWrite(int size) => RunSeedAsync(size, First);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public async Task LiveMajority_WithMoreSeeds_CommitsAndHasEveryAcknowledgedWrite(int size)
    {
        foreach (var seed in Enumerable.Range(First + 1, ReadIntVariable("VECTRON_NETWORK_RUNS", 4)))
        {
            await RunSeedAsync(size, seed);
        }
    }

    private static async Task InjectFaultAsync(MemoryCluster cluster, Random random)
    {
        var (randomNode, other) = (cluster.Nodes[random.Next(cluster.Nodes.Length)], cluster.Nodes[random.Next(cluster.Nodes.Length)]);
        var node = random.Next(2) == 0 ? randomNode : cluster.Nodes.FirstOrDefault(IsRunningLeader) ?? randomNode;
        var amount = random.NextDouble();
        switch (random.Next(8))
        {
            case 0 or 1:
                await node.DisposeAsync();
                break;
            case 2:
                cluster.Isolate(node);
                break;
            case 3:
                cluster.Cut(node, other);
                break;
            case 4:
                cluster.SetWriteTime(node, TimeSpan.FromMilliseconds(1_200 * amount));
                break;
            case 5:
                (cluster.Network.Jitter, cluster.Network.Loss) = (TimeSpan.FromMilliseconds(200 * amount), 0.05 * amount);
                break;
            default:
                await HealAsync(cluster, TimeSpan.Zero);
                break;
        }
    }

    private static async Task HealAsync(MemoryCluster cluster, TimeSpan writeTime)
    {
        cluster.Network.Heal();
        (cluster.Network.Jitter, cluster.Network.Loss) = (TimeSpan.FromMilliseconds(2), 0);
        foreach (var node in cluster.Nodes)
        {
            cluster.SetWriteTime(node, writeTime);
        }

        await Task.WhenAll(cluster.Nodes.Where(node => !node.Runs).Select(node => node.StartAsync()));
    }

    // Do not await each write, because a partitioned leader never answers.
    private static async Task WriteAsync(MemoryCluster cluster, ConcurrentQueue<string> acknowledged, CancellationToken stopWriting)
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
                acknowledged.Enqueue(key);
            }
        }
    }

    private static bool IsRunningLeader(TestNode node) => node.Runs && node.Raft.IsLeader;

    private static int ReadIntVariable(string variable, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : defaultValue;

    private async Task RunSeedAsync(int size, int seed)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random((seed * 8) + size);
        await using var cluster = new MemoryCluster(size, seed, snapshotInterval: 50);
        var applied = new ConcurrentDictionary<(long Index, long Term, string Text), bool>();
        foreach (var node in cluster.Nodes)
        {
            node.State.OnApplied = (AppliedEntry entry) => applied[(entry.Index, entry.Term, System.Text.Encoding.UTF8.GetString(entry.Payload.ToArray()))] = true;
        }

        await cluster.StartAsync();
        var acknowledged = new ConcurrentQueue<string>(["first"]);
        using var stopWriting = new CancellationTokenSource();
        var writing = WriteAsync(cluster, acknowledged, stopWriting.Token);
        for (var step = 0; step < Steps; step++)
        {
            await Task.Delay(random.Next(1_200)); // Let the current faults last for a while.
            await InjectFaultAsync(cluster, random);
        }

        // Leave only a bare majority, on slow disks in every second run. The other nodes are stopped or hang.
        await stopWriting.CancelAsync();
        await HealAsync(cluster, TimeSpan.FromMilliseconds(seed % 2 * 250));
        var nodes = cluster.Nodes.ToArray();
        random.Shuffle(nodes);
        var majority = nodes[..((size / 2) + 1)];
        foreach (var lost in nodes.Except(majority))
        {
            cluster.Isolate(lost);
            await (random.Next(2) == 0 ? lost.DisposeAsync() : ValueTask.CompletedTask);
        }

        var startedAt = TimeProvider.System.GetTimestamp();
        _ = await cluster.CommitAsync(majority, "last");
        output.WriteLine($"committed after {TimeProvider.System.GetElapsedTime(startedAt).TotalSeconds:F1} s; {acknowledged.Count} writes were acknowledged earlier");

        // The background writer may complete its last write after the write above.
        await writing;
        _ = await cluster.CommitAsync(majority, "end");
        await Until.True(() => majority.All(node => node.State.Values.ContainsKey("end")));
        foreach (var node in majority)
        {
            node.State.Values.Keys.Should().Contain(acknowledged, $"seed {seed}");
        }

        applied.Keys.Select(entry => entry.Index).Should().OnlyHaveUniqueItems($"all nodes apply the same entries (seed {seed})");
        nodes.Should().NotContain(node => node.Raft.History.Reason.Length > 0 || node.Raft.Broken.IsCompleted, cluster.Logs);
    }
}
