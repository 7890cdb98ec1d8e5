using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Measures how long writes fail after the leader is killed. The times depend on the machine, so they are reported but
/// not asserted. VECTRON_KILLS sets the number of kills, and VECTRON_SECONDS the time limit.
/// </summary>
[Trait("Category", "Long")]
public sealed class FailoverTimeTests(ITestOutputHelper output)
{
    private const int DefaultKills = 2;

    [Fact]
    public async Task Writes_AfterEachLeaderKill_Resume()
    {
        var (kills, seconds) = (RunSettings.Number("VECTRON_KILLS", DefaultKills), RunSettings.Number("VECTRON_SECONDS", 3_600));
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync();
        var gaps = new List<double>();
        var startedAt = Stopwatch.GetTimestamp();
        while (gaps.Count < kills && Stopwatch.GetElapsedTime(startedAt).TotalSeconds < seconds)
        {
            var leader = await cluster.LeaderAsync();
            var other = cluster.Nodes.First(node => node != leader);
            (await SendHeartbeatAsync(other)).Should().BeTrue("all nodes are running");

            var killedAt = Stopwatch.GetTimestamp();
            leader.Signal(Signals.Kill);
            await Eventually.TrueAsync(() => SendHeartbeatAsync(other), () => "a write should succeed after the leader was killed");
            gaps.Add(Stopwatch.GetElapsedTime(killedAt).TotalMilliseconds);

            _ = await leader.WaitForExitAsync();
            leader.Start();
            await cluster.WaitUntilReadyAsync();
        }

        RunSettings.Keep(new { GapsMs = gaps, Stopwatch.GetElapsedTime(startedAt).TotalSeconds });
        gaps.Sort();
        output.WriteLine(
            $"{gaps.Count} kills in {Stopwatch.GetElapsedTime(startedAt).TotalSeconds:F0} s, first write after: median {gaps[gaps.Count / 2]:F0} ms, " +
            $"99th percentile {gaps[(int)Math.Ceiling(gaps.Count * 0.99) - 1]:F0} ms, greatest {gaps[^1]:F0} ms");
        gaps.Should().HaveCountGreaterThan(0);
    }

    // The idempotency key forces the heartbeat through the log.
    private static async Task<bool> SendHeartbeatAsync(DriverProcess node)
    {
        try
        {
            return (await node.Client.HeartbeatAsync(
                new HeartbeatRequest { WorkerId = "1" },
                new Metadata { { "idempotency-key", Guid.NewGuid().ToString("N") } },
                DateTime.UtcNow.AddSeconds(10))).Ok;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
