using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Fails nodes that run with <c>-stale-routes</c>, while a simulated gateway calls the first one through HAProxy. Needs root,
/// because each node has its own network namespace.
/// </summary>
/// <param name="name">The name on the command line.</param>
/// <param name="usesTls">Whether the nodes require TLS, which the gateway's proxy adds.</param>
internal sealed class NodeOutageScenario(string name, bool usesTls) : Scenario(
    name,
    "how long a gateway's calls fail or are stale when a node fails, "
    + (usesTls ? "with HAProxy adding TLS" : "with and without HAProxy"))
{
    private const string Collection = "docs";
    private const double FrozenGoal = 5;
    private const double Goal = 3.5;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(7);
    private static readonly TimeSpan WindowWithoutProxy = TimeSpan.FromSeconds(60);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        if ((HaproxyProcess.SkipReason ?? await TestNetwork.GetSkipReasonAsync()) is { } reason)
        {
            run.AddNote($"not measured: {reason}");
            return;
        }

        await using var tls = usesTls ? new ClusterTls() : null;
        await using var cluster = await FaultTestCluster.CreateInNamespacesAsync(tls, "-stale-routes", "10m");
        await EnrollWorkerAsync(cluster.Nodes[0].Process, tls);
        await cluster.Nodes[0].Process.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = Collection, Dimension = 4 });
        DriverProcess[] nodes = [.. cluster.Nodes.Select(node => node.Process)];
        string[] proxyArguments =
            tls is null ? [] : ["--for", "gateway", .. tls.CliArguments, .. tls.CreateProxyArguments("gateway/edge")];
        foreach (var outage in ListOutages(cluster))
        {
            var results = new List<(double Failing, double Stale, bool IsReconnected)>();
            while (results.Count < run.Rounds)
            {
                await MakeLeaderAsync(cluster, outage.LeaderId, tls);

                // A proxy that adds TLS keeps its shared connections, so after an outage it would stay on another node.
                await using var proxy = await HaproxyProcess.StartAsync(nodes, proxyArguments);
                results.Add(await MeasureAsync(cluster, proxy, outage, Window, run));
            }

            run.Record(new Figure($"{outage.Name}: calls fail or wait", [.. results.Select(result => result.Failing)], "s") { AtMost = outage.LastsUntilRepair ? Goal : null });
            if (!outage.LastsUntilRepair)
            {
                run.Record(new Figure($"{outage.Name}: calls are stale", [.. results.Select(result => result.Stale)], "s"));
                run.Record(new Figure($"{outage.Name}: both together", [.. results.Select(result => result.Failing + result.Stale)], "s") { AtMost = outage.Goal });
            }

            run.AddNote($"{outage.Name}: the connection was replaced in {results.Count(result => result.IsReconnected)} of {results.Count} rounds");
        }

        if (usesTls)
        {
            // A gateway cannot dial TLS without a proxy.
            return;
        }

        var frozen = ListOutages(cluster).First();
        await MakeLeaderAsync(cluster, frozen.LeaderId, tls: null);
        var direct = await MeasureAsync(cluster, proxy: null, frozen, WindowWithoutProxy, run);
        run.Record(new Figure($"without the proxy, {frozen.Name}: calls fail or wait, of {WindowWithoutProxy.TotalSeconds} s", [direct.Failing], "s") { AtLeast = 50 });
    }

    // The node's own client is an operator, who may not register a worker.
    private static async Task EnrollWorkerAsync(DriverProcess node, ClusterTls? tls)
    {
        await using var asWorker = new DriverProcess(
            node.NodeId,
            node.Addresses,
            arguments: [],
            createTlsHandler: tls is null ? null : () => tls.CreateHandler("worker/127.0.0.1:7201"));
        await ProcessCluster.EnrollWorkerViaAsync(asWorker);
    }

    private static IEnumerable<Outage> ListOutages(FaultTestCluster cluster)
    {
        var (first, others) = (cluster.Nodes[0].Process, cluster.Nodes[1..].Select(node => node.Process).ToArray());
        foreach (var (role, leaderId) in new[] { ("follower", 2UL), ("leader", 1UL) })
        {
            yield return new($"its node freezes as {role}", leaderId, () => Task.Run(() => first.SendSignal(Signals.Stop)), FrozenGoal);
            yield return new($"its node is killed as {role}", leaderId, first.KillAsync, Goal);
            yield return new($"its node is cut off as {role}", leaderId, CutOffFirstAsync, Goal);
        }

        yield return new("another node is killed as leader", 2, others[0].KillAsync, Goal);
        yield return new("the majority dies, with its node", 2, () => Task.WhenAll(first.KillAsync(), others[0].KillAsync()), Goal) { LastsUntilRepair = true };
        yield return new("the majority returns without its node", 2, ReturnAsync, Goal) { Prepare = () => Task.WhenAll(others.Select(node => node.KillAsync())) };

        Task CutOffFirstAsync() => cluster.Network!.PartitionAsync([1], [2, 3]);

        // The measurement begins when the returning nodes have a leader.
        async Task ReturnAsync()
        {
            await CutOffFirstAsync();
            await Task.WhenAll(others.Select(node => node.StartAndWaitUntilRespondingAsync()));
            await Eventually.ResultAsync(others[0].GetStateAsync, state => state.GetProperty("leaderNodeId").GetUInt64() != 0);
        }
    }

    private static async Task<(double Failing, double Stale, bool IsReconnected)> MeasureAsync(
        FaultTestCluster cluster, HaproxyProcess? proxy, Outage outage, TimeSpan window, ScenarioRun run)
    {
        var addresses = proxy is null ? cluster.Nodes.Select(node => node.Process.Addresses.Grpc) : [proxy.Address];
        using var gateway = new RouteWatcher(addresses, Collection);

        // The random part moves the fault against the proxy's checks.
        _ = await gateway.WatchAsync(TimeSpan.FromSeconds(1 + Random.Shared.NextDouble()), run.Cancellation);
        if (proxy is not null && !await IsConnectedToFirstNodeAsync(proxy))
        {
            throw new InvalidOperationException($"'{outage.Name}' cannot be measured: the gateway does not use node 1");
        }

        if (outage.Prepare is { } prepare)
        {
            await prepare();
            _ = await gateway.WatchAsync(Window, run.Cancellation);
        }

        var connectionCount = gateway.ConnectionCount;
        await outage.Begin();
        var (failing, stale) = await gateway.WatchAsync(window, run.Cancellation);
        run.ReportProgress(FormattableString.Invariant($"{outage.Name}: failing {failing:F2} s, stale {stale:F2} s"));

        if (cluster.Nodes[0].Process.IsRunning)
        {
            cluster.Nodes[0].Process.SendSignal(Signals.Continue);
        }

        await cluster.Network!.HealAsync();
        await cluster.RestartStoppedNodesAsync();
        return (failing, stale, gateway.ConnectionCount > connectionCount);
    }

    private static async Task<bool> IsConnectedToFirstNodeAsync(HaproxyProcess proxy) =>
        (await proxy.ReadServersAsync()).Any(server => server is { Name: "pd1", Connections: > 0 });

    private static async Task MakeLeaderAsync(FaultTestCluster cluster, ulong nodeId, ClusterTls? tls)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = [cluster.Nodes[0].Process.Addresses.Grpc],
            Security = tls is null ? null : new ClientSecurity
            {
                CaFile = tls.CaFile,
                CertificateFile = tls.OperatorFiles.Certificate,
                KeyFile = tls.OperatorFiles.Key,
            },
        });
        await Eventually.TrueAsync(
            async () =>
            {
                try
                {
                    return (await client.Admin.TransferLeadershipAsync(new TransferLeadershipRequest { NodeId = nodeId })).Value.LeaderNodeId == nodeId;
                }
                catch (PlacementDriverException)
                {
                    return false; // The node is still catching up after the previous outage.
                }
            },
            () => $"node {nodeId} should lead");
    }

    /// <summary>One kind of failure.</summary>
    /// <param name="Name">What happens, from the gateway's view.</param>
    /// <param name="LeaderId">The node that leads beforehand.</param>
    /// <param name="Begin">Causes the event that is measured.</param>
    /// <param name="Goal">The seconds after which answers should be up to date again.</param>
    private sealed record Outage(string Name, ulong LeaderId, Func<Task> Begin, double Goal)
    {
        /// <summary>Causes an earlier event, which is not measured.</summary>
        public Func<Task>? Prepare { get; init; }

        /// <summary>Whether answers stay stale until the nodes are back.</summary>
        public bool LastsUntilRepair { get; init; }
    }
}
