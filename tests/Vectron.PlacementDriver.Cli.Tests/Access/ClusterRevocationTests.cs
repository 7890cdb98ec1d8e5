using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Access;

/// <summary>Revokes the operator tom in a cluster of three processes. No client here retries a call.</summary>
[Trait("Category", "Long")]
public sealed class ClusterRevocationTests : IAsyncLifetime
{
    // An election would fail calls, so a busy machine must not cause one.
    private readonly SecureCluster cluster =
        SecureCluster.Start(flags: ["-election-timeout-min", "4s", "-election-timeout-max", "6s"]);

    private readonly List<GrpcChannel> channels = [];
    private int answerCount;

    private Metadata TomsToken => new() { { "authorization", $"Bearer {cluster.OperatorToken}" } };

    public async Task InitializeAsync()
    {
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        await Eventually.ResultAsync(
            () => cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new()).ResponseAsync,
            status => status.FeatureLevel == FeatureLevels.Newest);
    }

    public async Task DisposeAsync()
    {
        channels.ForEach(channel => channel.Dispose());
        await cluster.DisposeAsync();
    }

    [Fact]
    public async Task Revoke_UnderLoad_LocksTheOperatorOutOfEveryNode_AndFailsNoCallOfAnybodyElse()
    {
        using var stop = new CancellationTokenSource();
        List<Task> others = [];
        List<Task> toms = [];
        foreach (var node in cluster.Nodes)
        {
            others.Add(ChangeSettingsAsync(Connect(node, "operator/anna"), headers: null, stop.Token));
            others.Add(ReadAsync(Connect(node, "gateway/edge"), stop.Token));
            others.Add(WatchAsync(Connect(node, "viewer/eve"), headers: null, stop.Token));
            toms.Add(ReadAsync(Connect(node, "operator/tom"), stop.Token));
            toms.Add(WatchAsync(Connect(node, "operator/tom"), headers: null, stop.Token));
            toms.Add(ChangeSettingsAsync(Connect(node, identity: null), TomsToken, stop.Token));
            toms.Add(WatchAsync(Connect(node, identity: null), TomsToken, stop.Token));
        }

        await AwaitMoreAnswersAsync();
        toms.Should().OnlyContain(call => !call.IsCompleted);

        await RevokeTomAsync(cluster.Nodes[1]);

        await Assert.ThrowsAsync<RpcException>(() => Task.WhenAll(toms).WaitAsync(TimeSpan.FromMinutes(1)));
        foreach (var node in cluster.Nodes)
        {
            await ShouldBeRefusedAsync(ReadAsync(Connect(node, "operator/tom"), stop.Token));
            await ShouldBeRefusedAsync(ChangeSettingsAsync(Connect(node, identity: null), TomsToken, stop.Token));
        }

        await AwaitMoreAnswersAsync();
        others.Where(call => call.IsCompleted).Select(call => call.Exception).Should().BeEmpty();
        await stop.CancelAsync();
        (await Assert.ThrowsAsync<RpcException>(() => Task.WhenAll(others)))
            .StatusCode.Should().Be(StatusCode.Cancelled);
    }

    [Fact]
    public async Task Revoke_WhileANodeIsDown_LetsNoChangeThroughItAfterItsStart()
    {
        var status = await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new());
        var follower = cluster.Nodes.First(node => node.NodeId != status.LeaderNodeId);
        var leader = cluster.Nodes.Single(node => node.NodeId == status.LeaderNodeId);
        await follower.KillAsync();
        await RevokeTomAsync(leader);

        follower.Start();

        await Eventually.ResultAsync(
            () => Assert.ThrowsAsync<RpcException>(
                () => new OperationsService.OperationsServiceClient(Connect(follower, identity: null))
                    .PauseSchedulingAsync(new() { Kind = "repair" }, TomsToken).ResponseAsync),
            failure => failure.StatusCode == StatusCode.Unauthenticated);
        (await leader.OperationsClient.GetSchedulingAsync(new())).Pauses.Should().BeEmpty();
    }

    [Fact]
    public async Task Callers_IncludeThoseOfOtherNodes_AndNameANodeThatIsDown()
    {
        var status = await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new());
        var followers = cluster.Nodes.Where(node => node.NodeId != status.LeaderNodeId).ToArray();
        await new PlacementService.PlacementServiceClient(Connect(followers[0], "gateway/edge"))
            .ListCollectionsAsync(new());
        await followers[1].KillAsync();
        var leader = cluster.Nodes.Single(node => node.NodeId == status.LeaderNodeId);

        var callers = await new AccessService.AccessServiceClient(Connect(leader, "operator/anna"))
            .ListCallersAsync(new() { Name = "edge" });

        callers.Credentials.Should().ContainSingle().Which.LastUsedUnixMs.Should().BePositive();
        callers.SilentNodeIds.Should().Equal(followers[1].NodeId);
    }

    private static async Task ShouldBeRefusedAsync(Task calls) =>
        (await Assert.ThrowsAsync<RpcException>(() => calls.WaitAsync(Eventually.Limit)))
            .Status.Detail.Should().Contain("operator/tom was revoked");

    private async Task RevokeTomAsync(DriverProcess node)
    {
        var (certificate, key) = cluster.Authority.IssueCertificateFiles("anna", "vectron://7/operator/anna");
        var run = await InProcessCli.RunAsync(
            "access", "revoke", "tom", "--address", node.Addresses.Grpc, "--timeout", "1m",
            "--ca", cluster.Authority.CertificatePath, "--cert", certificate, "--key", key);
        run.ExitCode.Should().Be(0, $"{run}");
    }

    private GrpcChannel Connect(DriverProcess node, string? identity)
    {
        var certificate = identity is null ? null : cluster.Authority.IssueCertificate($"vectron://7/{identity}");
        var handler = cluster.Authority.CreateHttpHandler(certificate);
        var channel = GrpcChannel.ForAddress(
            $"https://{node.Addresses.Grpc}", new() { HttpHandler = handler, DisposeHttpClient = true });
        channels.Add(channel);
        return channel;
    }

    private Task AwaitMoreAnswersAsync()
    {
        var goal = Volatile.Read(ref answerCount) + 1_000;
        return Eventually.TrueAsync(() => Volatile.Read(ref answerCount) >= goal);
    }

    private async Task ReadAsync(GrpcChannel channel, CancellationToken stop)
    {
        var client = new PlacementService.PlacementServiceClient(channel);
        while (true)
        {
            await client.ListCollectionsAsync(new(), cancellationToken: stop);
            Interlocked.Increment(ref answerCount);
        }
    }

    private async Task ChangeSettingsAsync(GrpcChannel channel, Metadata? headers, CancellationToken stop)
    {
        var client = new ClusterService.ClusterServiceClient(channel);
        while (true)
        {
            var value = 100 + (Interlocked.Increment(ref answerCount) % 100);
            await client.UpdateSettingsAsync(
                new() { Values = { ["max_workers"] = value } }, headers, cancellationToken: stop);
        }
    }

    private static async Task WatchAsync(GrpcChannel channel, Metadata? headers, CancellationToken stop)
    {
        using var watch = new WatchService.WatchServiceClient(channel).Watch(new(), headers, cancellationToken: stop);
        await watch.ResponseStream.ReadAllAsync(stop).CountAsync(stop);
    }
}
