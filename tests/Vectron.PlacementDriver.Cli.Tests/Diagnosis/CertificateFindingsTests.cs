using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Tests what <c>doctor</c> learns from one real node about certificates on the others.</summary>
[Trait("Category", "Long")]
public sealed class CertificateFindingsTests
{
    private const string Worker = "worker/w1.test:9191";

    [Fact]
    public async Task ClientCertificate_IsARiskThenAnError_UntilAnotherNodeSeesItsRenewal()
    {
        await using var tls = new ClusterTls();
        await using var cluster = await ProcessCluster.StartAsync(
            3, tls, "-unhealthy-after", "6s", "-election-timeout-min", "2s", "-election-timeout-max", "3s");
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);

        await RegisterWorkerAsync(second, tls, daysLeft: 1);
        await WaitForDoctorAsync(
            first, tls.CliArguments, $"(risk) clients will be refused once their certificates expire: {Worker}");
        await WaitForMetricAsync(first, tls, "state=\"expiring\"} 1");

        await FluentActions.Awaiting(() => RegisterWorkerAsync(second, tls, daysLeft: -1))
            .Should().ThrowAsync<RpcException>();
        var report = await WaitForDoctorAsync(
            first, [.. tls.CliArguments, "--verbose"], "its certificate has expired: renew that");
        report.Should().Contain($"error   clients were refused because their certificates have expired: {Worker}");
        await WaitForMetricAsync(second, tls, "state=\"refused\"} 1");

        await RegisterWorkerAsync(first, tls, daysLeft: 10);
        await WaitForMetricAsync(second, tls, "state=\"refused\"} 0");
        await WaitForMetricAsync(second, tls, "state=\"expiring\"} 0");
    }

    [Fact]
    public async Task WrongCertificates_OfGatewaysAndWorkers_AreReportedByAnotherNode()
    {
        await using var tls = new ClusterTls();
        await using var stranger = TestAuthority.Create();
        await using var cluster = await ProcessCluster.StartAsync(
            3, tls, "-unhealthy-after", "6s", "-election-timeout-min", "2s", "-election-timeout-max", "3s");
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);
        await RegisterWorkerAsync(second, tls, daysLeft: 10);

        foreach (var name in (string[])["operator/bob", "gateway/edge"])
        {
            using var certificate = stranger.IssueCertificate($"vectron://1/{name}");
            using var handler = tls.CreateHandler(name);
            handler.SslOptions.ClientCertificates = [certificate];
            await ExpectRefusalAsync(second, handler, client => client.GetLeaderAsync(new()).ResponseAsync);
        }

        var report = await WaitForDoctorAsync(first, tls.CliArguments, "(risk) calls of gateway/edge at 127.");
        report.Should().Contain("is not signed by an authority").And.NotContain("operator/bob");

        using var neighbour = tls.CreateHandler("worker/w2.test:9191");
        await ExpectRefusalAsync(
            second, neighbour, client => client.HeartbeatAsync(new() { WorkerId = "1" }).ResponseAsync);

        await second.WaitForOutputAsync("may not act for worker");
        report = await WaitForDoctorAsync(first, tls.CliArguments, "- worker 1 at w1.test:9090 is");
        report.Should().Match("error   calls of worker/w2.test:9191 *That is why worker 1 is silent*Do not restart*");
    }

    [Fact]
    public async Task NodeCertificate_WithoutTheAdvertisedHost_IsLoggedAndIsARisk()
    {
        await using var tls = new ClusterTls();
        await using var cluster = await ProcessCluster.StartAsync(1, tls, "-advertise-grpc-addr", "127.0.0.2:6001");
        var node = cluster.Nodes[0];

        await node.WaitForOutputAsync("certificate lacks its advertised host");
        var report = await WaitForDoctorAsync(node, tls.CliArguments, "lacks its advertised host 127.0.0.2");

        report.Should().Contain("(risk) the certificate of node 1");
    }

    [Fact]
    public async Task Tls_OnOnlyOneNode_IsNamedByBothSides()
    {
        await using var tls = new ClusterTls();
        await using var cluster = await ProcessCluster.StartUntilReadyAsync(3);
        var (plain, secure) = (cluster.Nodes[0], cluster.Nodes[1]);
        await secure.KillAsync();
        var certificate = tls.WritePem("peer/2");
        secure.Environment["VECTRON_PD_TLS_CERT"] = certificate;
        secure.Environment["VECTRON_PD_TLS_KEY"] = certificate;
        secure.Environment["VECTRON_PD_TLS_CA"] = tls.CaFile;
        secure.Start();

        string[] reports =
        [
            await WaitForDoctorAsync(plain, [], "it requires TLS"),
            await WaitForDoctorAsync(secure, tls.CliArguments, "it runs without TLS"),
        ];

        reports.Should().AllSatisfy(
            report => report.Should().Contain("on all nodes or on none").And.NotContain("certificate"));
    }

    private static async Task ExpectRefusalAsync(
        DriverProcess node, HttpMessageHandler handler, Func<PlacementService.PlacementServiceClient, Task> call)
    {
        var options = new GrpcChannelOptions { HttpHandler = handler };
        using var channel = GrpcChannel.ForAddress($"https://{node.Addresses.Grpc}", options);
        await FluentActions.Awaiting(() => call(new(channel))).Should().ThrowAsync<RpcException>();
    }

    private static async Task RegisterWorkerAsync(DriverProcess node, ClusterTls tls, int daysLeft)
    {
        using var handler = tls.CreateHandler(Worker, DateTimeOffset.UtcNow.AddDays(daysLeft));
        var options = new GrpcChannelOptions { HttpHandler = handler };
        using var channel = GrpcChannel.ForAddress($"https://{node.Addresses.Grpc}", options);
        var client = new PlacementService.PlacementServiceClient(channel);
        var registration = await client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "w1.test:9090", RaftAddress = "w1.test:9191" });
        await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = registration.WorkerId });
    }

    private static async Task<string> WaitForDoctorAsync(DriverProcess node, string[] arguments, string text)
    {
        var result = await Eventually.ResultAsync(
            () => InProcessCli.RunAsync(["doctor", "--address", node.Addresses.Grpc, .. arguments]),
            run => run.Output.Contains(text, StringComparison.Ordinal));
        return result.Output;
    }

    private static async Task WaitForMetricAsync(DriverProcess node, ClusterTls tls, string text)
    {
        using var http = new HttpClient(tls.CreateOperatorHandler());
        await Eventually.ResultAsync(
            () => http.GetStringAsync(new Uri($"https://{node.Addresses.Http}/metrics")),
            metrics => metrics.Contains(text, StringComparison.Ordinal));
    }
}
