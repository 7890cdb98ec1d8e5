using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Measures how long writes fail after the leader is killed. The times depend on the machine, so they are reported but
/// not asserted. VECTRON_KILLS sets the number of kills, and VECTRON_SECONDS sets the time limit.
/// </summary>
[Trait("Category", "Long")]
public sealed class FailoverTimeTests(ITestOutputHelper output)
{
    private const int DefaultKills = 2;

    [LinuxFact("sends signals")]
    public async Task Writes_AfterEachLeaderKill_Resume()
    {
        var (maxKills, maxSeconds) = (RunSettings.GetInt32("VECTRON_KILLS", DefaultKills), RunSettings.GetInt32("VECTRON_SECONDS", 3_600));
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync();
        var gapsMs = new List<double>();
        var startedAt = Stopwatch.GetTimestamp();
        while (gapsMs.Count < maxKills && Stopwatch.GetElapsedTime(startedAt).TotalSeconds < maxSeconds)
        {
            var leader = await cluster.GetLeaderAsync();
            var follower = cluster.Nodes.First(node => node != leader);
            (await SendHeartbeatAsync(follower)).Should().BeTrue("all nodes are running");

            var killedAt = Stopwatch.GetTimestamp();
            leader.SendSignal(Signals.Kill);
            await Eventually.TrueAsync(() => SendHeartbeatAsync(follower), () => "a write should succeed after the leader was killed");
            gapsMs.Add(Stopwatch.GetElapsedTime(killedAt).TotalMilliseconds);

            _ = await leader.WaitForExitAsync();
            leader.Start();
            await cluster.WaitUntilReadyAsync();
        }

        RunSettings.AppendToReport(new { GapsMs = gapsMs, Stopwatch.GetElapsedTime(startedAt).TotalSeconds });
        gapsMs.Sort();
        output.WriteLine(
            $"{gapsMs.Count} kills in {Stopwatch.GetElapsedTime(startedAt).TotalSeconds:F0} s, time until the first successful write: median {gapsMs[gapsMs.Count / 2]:F0} ms, " +
            $"99th percentile {gapsMs[(int)Math.Ceiling(gapsMs.Count * 0.99) - 1]:F0} ms, maximum {gapsMs[^1]:F0} ms");
        output.WriteLine($"early elections: {cluster.Nodes.Sum(node => node.EarlyElectionCount)}");
        gapsMs.Should().HaveCountGreaterThan(0);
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
