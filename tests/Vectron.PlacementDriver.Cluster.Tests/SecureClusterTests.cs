using System.Diagnostics;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Tests TLS between real processes, and what the nodes log about callers that they refuse.</summary>
[Trait("Category", "Long")]
public sealed class SecureClusterTests
{
    [Fact]
    public async Task Cluster_WithTls_SurvivesFailoverAuditsCallsAndLogsNoSecrets()
    {
        await using var cluster = SecureCluster.Start(logLevel: "debug");
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));

        await FluentActions.Awaiting(() => cluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 }).ResponseAsync)
            .Should().ThrowAsync<RpcException>().Where(failure => failure.StatusCode == StatusCode.FailedPrecondition);
        await CallWithValidAndInvalidTokenAsync(cluster);
        var nowUnixMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        // The nodes report their certificate expiry to each other. Retry, because the status omits a node that
        // responds slowly.
        _ = await Eventually.ResultAsync(
            async () => await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest()),
            status => status.Nodes.Count(node => node.CertificateEndUnixMs > nowUnixMs) == 3);

        // The audit log records the operator's refused call, with the caller, the method and the outcome. Read it
        // before the kill, which loses the lines that are still queued.
        await cluster.Nodes[0].WaitForOutputAsync("Audit: operator/anna from ");
        await cluster.Nodes[0].WaitForOutputAsync(
            "called /vectron.placementdriver.v1.PlacementService/CreateCollection { \"name\": \"docs\", \"dimension\": 4 }: FailedPrecondition");
        await cluster.Nodes[0].WaitForOutputAsync("Audit: operator/tom from ");
        await cluster.Nodes[0].WaitForOutputAsync("Rebalance from 127.0.0.1 was refused: the bearer token is not known to this node");

        var leader = await GetLeaderAsync(cluster, cluster.Nodes[0]);
        await leader.KillAsync();
        var survivor = cluster.Nodes.First(node => node != leader);
        await Eventually.TrueAsync(
            async () => (await GetLeaderAsync(cluster, survivor)).IsRunning, () => "another node should become the leader");

        foreach (var node in cluster.Nodes)
        {
            foreach (var secret in GetSecrets(cluster))
            {
                node.Output.Contains(secret, StringComparison.Ordinal).Should().BeFalse($"node {node.NodeId} must not log {secret}");
            }
        }
    }

    [Fact]
    public async Task Node_FromAnotherCluster_IsRefusedAndBothSidesLogTheReason()
    {
        await using var cluster = SecureCluster.Start(thirdCertificateName: "vectron://8/peer/3");

        // A node logs a refusal both when it receives a call and when it makes one. Either line may come first.
        var (node1, node3) = (cluster.Nodes[0], cluster.Nodes[2]);
        (DriverProcess Node, string Text)[] expectedLogLines =
        [
            (node1, "in cluster 8, but this is cluster 7"),
            (node3, "in cluster 7, but this is cluster 8"),
            (node1, "A connection to -raft-addr from 127.0.0.1 was refused: the certificate 'CN=vectron test'"),
            (node1, "The server at the address of node 3 was refused: the certificate 'CN=vectron test'"),
        ];
        await Eventually.TrueAsync(
            () => Task.FromResult(expectedLogLines.All(expectation => expectation.Node.Output.Contains(expectation.Text, StringComparison.Ordinal))),
            () => $"both nodes should log the reason for the refusal; node 1 printed:\n{node1.Output}\nnode 3 printed:\n{node3.Output}");
    }

    [Fact]
    public async Task ServerCommands_WithTls_RequireAValidCertificateOrToken()
    {
        await using var cluster = SecureCluster.Start();
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        var authority = cluster.Authority;
        var node = cluster.Nodes[0];
        string[] trustArguments = ["-cluster-id", "7", "-tls-ca", authority.CertificatePath];
        string[] certificateArguments =
        [
            .. trustArguments, "-tls-cert", Path.Combine(authority.Directory, "anna.pem"), "-tls-key", Path.Combine(authority.Directory, "anna.key"),
        ];
        string[] readmitCommand = ["readmit", "-grpc-addr", node.Addresses.Grpc];
        string[] unknownIncarnation = ["2", new string('0', 32)];

        _ = await GetLeaderAsync(cluster, node);

        (await RunServerCommandAsync(["healthcheck", "-http-addr", node.Addresses.Http, .. certificateArguments])).Should().Be((0, "ready\n"));
        // The error "runs with incarnation" shows that the credentials were accepted: only the incarnation is wrong.
        (await RunServerCommandAsync([.. readmitCommand, .. certificateArguments, .. unknownIncarnation])).Output.Should().Contain("runs with incarnation");
        (await RunServerCommandAsync([.. readmitCommand, .. trustArguments, "-token-file", Path.Combine(authority.Directory, "token"), .. unknownIncarnation]))
            .Output.Should().Contain("runs with incarnation");
        (await RunServerCommandAsync([.. readmitCommand, .. trustArguments, .. unknownIncarnation])).Output.Should().Contain("neither a client certificate nor a bearer token");
        (await RunServerCommandAsync([.. readmitCommand, "-cluster-id", "8", "-tls-ca", authority.CertificatePath, .. unknownIncarnation])).Output.Should().Contain(
            "the server is not a node of this cluster");
        (await RunServerCommandAsync([.. readmitCommand, "-token-file", "x", .. unknownIncarnation])).Code.Should().Be(2);
    }

    private static async Task CallWithValidAndInvalidTokenAsync(SecureCluster cluster)
    {
        foreach (var (token, expected) in new[] { (cluster.OperatorToken, StatusCode.OK), ("wrong-" + cluster.OperatorToken, StatusCode.Unauthenticated) })
        {
            using var channel = GrpcChannel.ForAddress($"https://{cluster.Nodes[0].Addresses.Grpc}", new GrpcChannelOptions
            {
                HttpHandler = cluster.Authority.CreateHttpHandler(clientCertificate: null),
                DisposeHttpClient = true,
            });
            var status = StatusCode.OK;
            try
            {
                await new PlacementService.PlacementServiceClient(channel).RebalanceAsync(
                    new RebalanceRequest(), new Metadata { { "authorization", "Bearer " + token } });
            }
            catch (RpcException failure)
            {
                status = failure.StatusCode;
            }

            status.Should().Be(expected);
        }
    }

    // Returns the operator's token and the base64 lines of the private keys.
    private static IEnumerable<string> GetSecrets(SecureCluster cluster) => Directory.GetFiles(cluster.Authority.Directory, "*.key")
        .SelectMany(File.ReadAllLines).Where(line => !line.StartsWith("--", StringComparison.Ordinal)).Append(cluster.OperatorToken);

    private static async Task<DriverProcess> GetLeaderAsync(SecureCluster cluster, DriverProcess viaNode)
    {
        DriverProcess? leader = null;
        await Eventually.TrueAsync(
            async () =>
            {
                var response = await viaNode.Client.GetLeaderAsync(new GetLeaderRequest(), deadline: DateTime.UtcNow.AddSeconds(5));
                leader = cluster.Nodes.Single(node => node.Addresses.Grpc == response.LeaderAddress);
                return true;
            },
            () => "a leader should be elected");
        return leader!;
    }

    private static async Task<(int Code, string Output)> RunServerCommandAsync(string[] arguments)
    {
        var startInfo = new ProcessStartInfo(TestedPrograms.GetLauncher(TestedPrograms.Server), [TestedPrograms.Server, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(startInfo)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await process.WaitForExitAsync(timeout.Token);
        return (process.ExitCode, await output + await error);
    }
}
