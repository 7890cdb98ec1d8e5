using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Probing;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Proxying;

/// <summary>The real HAProxy before three nodes, with the configuration of <c>vectron-pd haproxy-config</c>.</summary>
[Trait("Category", "Long")]
public sealed class HaproxyTests
{
    [SkippableFact]
    public async Task Connections_SurviveChangesOfLeader_AndStillShowACrash()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        var first = cluster.Nodes[0];
        await first.ClusterClient.UpdateSettingsAsync(new UpdateSettingsRequest { Values = { ["suspect_after_ms"] = 600_000 } });

        // Elections take longer on a busy machine, so the checks are slowed down too.
        await using var proxy = await HaproxyProcess.StartAsync(cluster.Nodes, edit: config => config.Replace("inter 500ms", "inter 1s", StringComparison.Ordinal));
        using var worker = ProbingClient.ForWorker([proxy.Address], TimeProvider.System);
        await Eventually.TrueAsync(() => RegisterAsync(worker), () => proxy.Output);
        await SendHeartbeatsAsync(worker);
        var connectionCount = worker.ConnectionCount;

        await TransferLeadershipAsync(proxy, 1);
        await TransferLeadershipAsync(proxy, 2);
        await cluster.Nodes[1].KillAsync();
        await Eventually.ResultAsync(proxy.ReadServersAsync, servers => servers.Any(server => server is ("pd2", "DOWN", _)));
        await SendHeartbeatsAsync(worker);

        worker.ConnectionCount.Should().Be(connectionCount, proxy.Output);
        (await IsSuspectAsync(first)).Should().BeFalse();

        worker.Disconnect();
        await Eventually.TrueAsync(() => IsSuspectAsync(first), () => "the closed connection should make the worker suspect");
    }

    [SkippableFact]
    public async Task Gateway_LeavesAFrozenNode_IsStaleWithoutAMajority_AndFollowsItsReturn()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var cluster = await FaultTestCluster.CreateAsync(asRoot: false, "-stale-routes", "10m");
        var (first, others) = (cluster.Nodes[0], cluster.Nodes[1..]);
        await using var proxy = await HaproxyProcess.StartAsync([.. cluster.Nodes.Select(node => node.Process)]);
        using var gateway = ProbingClient.ForGateway([proxy.Address], TimeProvider.System);
        await WaitForAnswerAsync(gateway, isStale: false);

        first.Process.SendSignal(Signals.Stop);
        await WaitForAnswerAsync(gateway, isStale: false);
        using (var startingWorker = ProbingClient.ForWorker([proxy.Address], TimeProvider.System))
        {
            await Eventually.TrueAsync(() => RegisterAsync(startingWorker), () => proxy.Output);
        }

        first.Process.SendSignal(Signals.Continue);
        await proxy.WaitUntilUpAsync("pd1");
        await Task.WhenAll(others.Select(node => node.Process.KillAsync()));
        await Eventually.ResultAsync(proxy.ReadServersAsync, servers => servers.Where(server => server.Status != "DOWN").All(server => server.Name == "pd1-stale"));
        await WaitForAnswerAsync(gateway, isStale: true);

        // The first node still answers the gateway's probes, so only the proxy can end its connection.
        first.Proxy!.ShouldRefuseConnections = true;
        await Task.WhenAll(others.Select(node => node.Process.StartAndWaitUntilRespondingAsync()));
        await WaitForAnswerAsync(gateway, isStale: false);
        await Eventually.ResultAsync(proxy.ReadServersAsync, servers => servers.Any(server => server is ("pd1-stale", "UP", 0)));
    }

    [SkippableFact]
    public async Task Gateway_WhileTheNodesRestartInTurn_LosesNoRead()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var cluster = await ProcessCluster.StartAsync(3, "-stale-routes", "10m");

        // No node is marked down, so only the stopping node can send the gateway on.
        await using var proxy = await HaproxyProcess.StartAsync(
            cluster.Nodes, edit: config => config.Replace("fall 5", "fall 1000", StringComparison.Ordinal));
        using var gateway = ProbingClient.ForGateway([proxy.Address], TimeProvider.System);
        foreach (var node in cluster.Nodes.Take(2))
        {
            await WaitForAnswerAsync(gateway, isStale: false);
            node.SendSignal(Signals.Terminate);
            var stop = node.WaitForExitAsync();
            while (!stop.IsCompleted)
            {
                await gateway.CallAsync<ListCollectionsResponse>(
                    "ListCollections", new ListCollectionsRequest(), CancellationToken.None);
            }

            (await stop).Should().Be(0);
            await node.StartAndWaitUntilRespondingAsync();
            await node.WaitUntilReadyAsync();
        }
    }

    [SkippableFact]
    public async Task Tls_PassesThrough_AndTheChecksCauseNoLogLines()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var cluster = SecureCluster.Start();
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        var security = new ClientSecurity
        {
            CaFile = cluster.Authority.CertificatePath,
            CertificateFile = Path.Combine(cluster.Authority.Directory, "anna.pem"),
            KeyFile = Path.Combine(cluster.Authority.Directory, "anna.key"),
        };
        await using var proxy = await HaproxyProcess.StartAsync(cluster.Nodes, ["--ca", security.CaFile, "--cert", security.CertificateFile, "--key", security.KeyFile]);
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [$"localhost:{proxy.Address.Split(':')[1]}"],
            Security = security,
            CallTimeout = Eventually.Limit,
        });
        (await client.Admin.GetClusterStatusAsync()).Value.Nodes.Should().HaveCount(3);

        cluster.Nodes[0].SendSignal(Signals.Stop);

        (await client.Admin.GetClusterStatusAsync()).Value.AnsweringNodeId.Should().NotBe(1);
        foreach (var node in cluster.Nodes)
        {
            // These words cover refusals, penalties, and the web server's own messages about requests and handshakes.
            node.Output.Should().NotMatchRegex("(?i)readyz|healthz|handshake|plain text|was refused:|are delayed|flood");
        }
    }

    private static async Task<bool> RegisterAsync(ProbingClient worker) => (await worker.CallAsync<RegisterWorkerResponse>(
        "RegisterWorker", new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" }, CancellationToken.None)).Answer.Value.Success;

    // The end of a connection counts only after two heartbeats.
    private static async Task SendHeartbeatsAsync(ProbingClient worker)
    {
        for (var i = 0; i < 2; i++)
        {
            (await worker.CallAsync<HeartbeatResponse>("Heartbeat", new HeartbeatRequest { WorkerId = "1" }, CancellationToken.None)).Answer.Value.Ok.Should().BeTrue();
        }
    }

    private static async Task TransferLeadershipAsync(HaproxyProcess proxy, ulong nodeId)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [proxy.Address], CallTimeout = Eventually.Limit });
        await client.Admin.TransferLeadershipAsync(new TransferLeadershipRequest { NodeId = nodeId });
    }

    private static async Task<bool> IsSuspectAsync(DriverProcess node) => (await node.WorkerClient.DescribeWorkersAsync(new DescribeWorkersRequest())).Workers.Single().Suspect;

    private static Task WaitForAnswerAsync(ProbingClient gateway, bool isStale) => Eventually.TrueAsync(
        async () => (await gateway.CallAsync<ListRerankersResponse>("ListRerankers", new ListRerankersRequest(), CancellationToken.None)).IsStale == isStale,
        () => $"the gateway should get {(isStale ? "a stale" : "an up-to-date")} answer");
}
