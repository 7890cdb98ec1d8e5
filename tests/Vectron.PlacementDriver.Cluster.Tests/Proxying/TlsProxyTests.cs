using System.Text.RegularExpressions;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;
using PlacementClient = Vectron.PlacementDriver.Protocol.V1.PlacementService.PlacementServiceClient;

namespace Vectron.PlacementDriver.Cluster.Tests.Proxying;

/// <summary>The real HAProxy adds TLS for clients that dial in plain text.</summary>
[Trait("Category", "Long")]
public sealed class TlsProxyTests : IAsyncLifetime
{
    private const string Gateway = "gateway/edge";
    private const string Worker = "worker/w1:9191";

    private static readonly GetCollectionStatusRequest Routes = new() { Name = "docs" };

    private readonly List<GrpcChannel> channels = [];
    private readonly SecureCluster cluster = SecureCluster.Start(
        flags:
        [
            "-first-routes-wait", "60s", "-replication-factor", "1", "-unhealthy-after", "1h", "-stale-routes", "10m",
        ]);

    private static DateTime Deadline => DateTime.UtcNow + Eventually.Limit;

    // The tests wait for the nodes themselves, because a failure here would skip DisposeAsync.
    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        channels.ForEach(channel => channel.Dispose());
        await cluster.DisposeAsync();
    }

    [SkippableFact]
    public async Task GatewaysWaitingCalls_ExceedTheLimitsOfOneConnection_AndSurviveAReload()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var workerProxy = await StartProxyAsync(Worker);
        await using var proxy = await StartProxyAsync(Gateway);
        var worker = await RegisterWorkerAsync(workerProxy);
        var connections = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => ConnectAsync(proxy)));
        await connections[0].CreateCollectionAsync(new() { Name = "docs", Dimension = 4 }, deadline: Deadline);

        // The calls wait for the worker's next heartbeat.
        var waiting = connections.SelectMany(client => Enumerable.Range(0, 200)
            .Select(_ => client.GetCollectionStatusAsync(Routes, deadline: Deadline).ResponseAsync)).ToArray();
        await WaitForCallsAsync(proxy, waiting.Length);
        await ListAsync(connections[0]);
        await proxy.ReloadAsync();
        await ListAsync(await ConnectAsync(proxy));

        waiting.Should().NotContain(call => call.IsCompleted);
        await Eventually.TrueAsync(
            async () => (await SendHeartbeatAsync(worker)).Ok && waiting.All(call => call.IsCompleted),
            () => "the calls should end once the worker has its shards");
        (await Task.WhenAll(waiting)).Should().OnlyContain(routes => routes.Shards.Count > 0);
    }

    [SkippableFact]
    public async Task WorkersCrash_IsNoticedThroughItsProxy()
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);
        await using var proxy = await StartProxyAsync(Worker);
        await RegisterWorkerAsync(proxy);
        (await IsWorkerSuspectAsync()).Should().BeFalse();

        channels.Single().Dispose();

        await Eventually.TrueAsync(IsWorkerSuspectAsync, () => "the closed connection should make the worker suspect");
    }

    [SkippableTheory]
    [InlineData(Worker)]
    [InlineData(Gateway)]
    public async Task Server_WithAnotherName_GetsNoCalls(string identity)
    {
        Skip.If(HaproxyProcess.SkipReason is not null, HaproxyProcess.SkipReason);

        // The client dials "localhost", which the certificates have. That name must not replace the expected one.
        await using var proxy = await StartProxyAsync(
            identity, config => Regex.Replace(config, @"(?<=verifyhost )localhost", "pd.test"));

        await FluentActions.Awaiting(() => ConnectAsync(proxy)).Should().ThrowAsync<RpcException>();
    }

    private static async Task WaitForCallsAsync(HaproxyProcess proxy, int count) =>
        await Eventually.ResultAsync(() => proxy.ReadSectionAsync("calls"), rows => rows[0].Connections == count);

    private static Task<ListCollectionsResponse> ListAsync(PlacementClient client) =>
        client.ListCollectionsAsync(new ListCollectionsRequest(), deadline: Deadline).ResponseAsync;

    private static Task<HeartbeatResponse> SendHeartbeatAsync(PlacementClient worker) =>
        worker.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, deadline: Deadline).ResponseAsync;

    private async Task<HaproxyProcess> StartProxyAsync(string identity, Func<string, string>? edit = null)
    {
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        var (authority, role) = (cluster.Authority, identity.Split('/')[0]);
        var (certificate, _) = authority.IssueCertificateFiles(role, $"vectron://7/{identity}");
        var proxyCertificate = authority.WriteFile($"{role}.crt", File.ReadAllText(certificate));
        string[] arguments =
        [
            "--ca", authority.CertificatePath, "--token-file", Path.Combine(authority.Directory, "token"),
            "--for", role, "--proxy-cert", proxyCertificate, "--proxy-ca", authority.CertificatePath,
        ];
        return await HaproxyProcess.StartAsync(
            cluster.Nodes, arguments, config => AllowDelays(edit?.Invoke(config) ?? config));
    }

    // On a busy machine, neither a slow handshake nor a slow test may close connections.
    private static string AllowDelays(string config) =>
        Regex.Replace(config, @"(timeout connect|timeout check|hard-stop-after) \w+", "$1 2m")
            .Replace("fall 3", "fall 1000", StringComparison.Ordinal)
            .Replace("fall 5", "fall 1000", StringComparison.Ordinal);

    // The first answer tells the client how many streams the connection takes.
    private async Task<PlacementClient> ConnectAsync(HaproxyProcess proxy)
    {
        var channel = GrpcChannel.ForAddress($"http://localhost:{proxy.Address.Split(':')[1]}", new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler { UseProxy = false },
            DisposeHttpClient = true,
        });
        channels.Add(channel);
        var client = new PlacementClient(channel);
        await ListAsync(client);
        return client;
    }

    private async Task<PlacementClient> RegisterWorkerAsync(HaproxyProcess proxy)
    {
        var worker = await ConnectAsync(proxy);

        // Calls wait only for a worker that describes its machine, as today's do.
        await worker.RegisterWorkerAsync(
            new() { GrpcAddress = "w1:9090", RaftAddress = "w1:9191", CpuCores = 2 }, deadline: Deadline);

        // The end of a connection counts only after two heartbeats.
        await SendHeartbeatAsync(worker);
        await SendHeartbeatAsync(worker);
        return worker;
    }

    private async Task<bool> IsWorkerSuspectAsync()
    {
        var description = await cluster.Nodes[0].WorkerClient.DescribeWorkersAsync(new DescribeWorkersRequest());
        return description.Workers.Single().Suspect;
    }
}
