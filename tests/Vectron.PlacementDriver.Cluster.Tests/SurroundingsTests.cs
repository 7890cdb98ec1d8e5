using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using System.Text.RegularExpressions;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>A node survives signals that are meant for other servers, a log that nobody reads, and the loss of its cluster.</summary>
[Trait("Category", "Long")]
public sealed partial class SurroundingsTests
{
    [LinuxFact("sends signals")]
    public async Task ReloadSignals_AreLoggedAndIgnored()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var node = cluster.Nodes[0];

        // Under nohup, the node inherits an ignored SIGHUP and never sees it. So only the other signals must be logged.
        node.SendSignal(Signals.HangUp);
        node.SendSignal(Signals.User1);
        node.SendSignal(Signals.User2);

        await node.WaitForOutputAsync("SIGUSR1");
        await node.WaitForOutputAsync("SIGUSR2");
        await cluster.EnrollWorkerAsync();
        node.SendSignal(Signals.Terminate);
        (await node.WaitForExitAsync()).Should().Be(0);
    }

    [LinuxFact("makes .NET skip its file locks")]
    public async Task DataDirectory_WithoutWorkingLocks_IsRefused_UnlessASettingAllowsIt()
    {
        await using var cluster = ProcessCluster.Create(1);
        var node = cluster.Nodes[0];
        node.Environment["DOTNET_SYSTEM_IO_DISABLEFILELOCKING"] = "1";

        node.Start();

        (await node.WaitForExitAsync()).Should().Be(3, node.Output);
        await node.WaitForOutputAsync("refuses or ignores file locks");
        node.Environment["VECTRON_PD_ALLOW_UNLOCKED_DATA_DIR"] = "true";
        node.Start();
        await node.WaitUntilReadyAsync();
    }

    [LinuxFact("sends signals")]
    public async Task StopSignal_AsSoonAsAPortIsOpen_EndsTheNodeCleanly()
    {
        await using var cluster = ProcessCluster.Create(1);
        var node = cluster.Nodes[0];
        var address = IPEndPoint.Parse(node.Addresses.Grpc);
        node.Start();
        await Eventually.TrueAsync(
            () => IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Contains(address));

        node.SendSignal(Signals.Terminate);

        (await node.WaitForExitAsync()).Should().Be(0, node.Output);
        node.Start();
        await node.WaitUntilReadyAsync();
    }

    [LinuxFact("sends signals")]
    public async Task Node_WhoseOutputIsNotRead_ServesReportsTheLossAndStops()
    {
        var (grpc, raft, web) = ($"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}");
        var directory = Directory.CreateTempSubdirectory("vectron-pd-stuck-").FullName;
        string[] arguments = [TestedPrograms.Server, "-grpc-addr", grpc, "-raft-addr", raft, "-http-addr", web, "-data-dir", directory, "-log-level", "debug"];
        using var process = Process.Start(new ProcessStartInfo(TestedPrograms.GetLauncher(TestedPrograms.Server), arguments) { RedirectStandardOutput = true })!;
        try
        {
            using var http = new HttpClient { BaseAddress = new Uri($"http://{web}") };
            using var channel = GrpcChannel.ForAddress($"http://{grpc}");
            await Eventually.TrueAsync(async () => (await http.GetAsync(new Uri("/readyz", UriKind.Relative))).IsSuccessStatusCode, () => "the node should be ready");
            var (placement, options) = (new PlacementService.PlacementServiceClient(channel), new CallOptions(deadline: DateTime.UtcNow + Eventually.Limit));

            // At the debug level, every call logs several lines.
            while (!DroppedLinesRegex().IsMatch(await http.GetStringAsync(new Uri("/metrics", UriKind.Relative))))
            {
                await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => placement.ListWorkersAsync(new ListWorkersRequest(), options).ResponseAsync));
            }

            (await placement.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" }, options)).WorkerId.Should().Be("1");
            (await new ClusterService.ClusterServiceClient(channel).GetClusterStatusAsync(new GetClusterStatusRequest(), options))
                .ToString().Should().Contain("log lines were dropped");
            Signals.Send(process.Id, Signals.Terminate);
            await process.WaitForExitAsync().WaitAsync(Eventually.Limit);
            process.ExitCode.Should().Be(0);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync();
            Directory.Delete(directory, recursive: true);
        }
    }

    [LinuxFact("sends signals")]
    public async Task Follower_StoppedWhileCallsWaitForALeader_FailsThemAndExitsWithZero()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var leader = await cluster.GetLeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader);
        using var http = new HttpClient();
        var metrics = new Uri($"http://{follower.Addresses.Http}/metrics");
        _ = await http.GetStringAsync(metrics);
        await Task.WhenAll(cluster.Nodes.Where(node => node != follower).Select(node => node.KillAsync()));

        var calls = Task.WhenAll(
            follower.GetCollectionNamesAsync(),
            follower.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" }).ResponseAsync);
        await Eventually.TrueAsync(async () => calls.IsCompleted || CallsInFlightRegex().IsMatch(await http.GetStringAsync(metrics)), () => follower.Output);
        follower.SendSignal(Signals.Terminate);

        (await follower.WaitForExitAsync()).Should().Be(0, follower.Output);
        (await FluentActions.Awaiting(() => calls).Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.Unavailable);
    }

    [GeneratedRegex(@"^vectron_pd_rpc_in_flight\S* [1-9]", RegexOptions.Multiline)]
    private static partial Regex CallsInFlightRegex();

    [GeneratedRegex("""vectron_pd_log_lines_dropped_total\{[^}]*kind="other"[^}]*\} [1-9]""")]
    private static partial Regex DroppedLinesRegex();
}
