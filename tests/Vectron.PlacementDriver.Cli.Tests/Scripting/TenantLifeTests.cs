using System.Diagnostics;
using System.Text.Json.Nodes;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Scripting;

/// <summary>Runs <c>tenant-life.sh</c>, which needs only vectron-pd, jq and the role tenant-admin.</summary>
public sealed class TenantLifeTests
{
    [LinuxFact("the script needs bash and jq")]
    [Trait("Category", "Long")]
    public async Task Script_RunTwice_ChangesNothingTheSecondTime()
    {
        await using var tls = new ClusterTls();
        await using var cluster = await ProcessCluster.StartAsync(
            1, tls, "-unhealthy-after", "1h", "-replication-factor", "1");
        var address = cluster.Nodes[0].Addresses.Grpc;
        await EnrollWorkerAsync(address, tls);
        var pem = tls.WritePem("tenant-admin/ci");
        string[] login = ["--address", address, "--ca", tls.CaFile, "--cert", pem, "--key", pem];
        await RunAsync("collections create acme-trial --dimension 4 --protect");

        var first = await RunScriptAsync(login);
        var history = await ReadHistoryAsync();
        var second = await RunScriptAsync(login);

        const string Shown = """{"dimension":8,"avoidZones":["moon"],"deleteProtected":true}""";
        first.Should().Equal(
            "collections create: true",
            "placement set: true",
            "collections protect: true",
            Shown,
            "collections unprotect: true",
            "collections delete: true");
        second.Should().Equal(
            "collections create: false",
            "placement set: false",
            "collections protect: false",
            Shown,
            "collections delete: false");
        (await ReadHistoryAsync()).Should().Be(history).And.Contain("tenant-admin/ci");

        async Task<string> ReadHistoryAsync() =>
            $"{(await RunAsync("history"))["entries"]}{(await RunAsync("settings history"))["revisions"]}";

        async Task<JsonNode> RunAsync(string line)
        {
            var run = await InProcessCli.RunAsync([.. line.Split(' '), .. login, "-o", "json", "--timeout", "50s"]);
            run.ExitCode.Should().Be(0, run.ToString());
            return JsonNode.Parse(run.Output)!;
        }
    }

    private static async Task EnrollWorkerAsync(string address, ClusterTls tls)
    {
        using var handler = tls.CreateHandler("worker/127.0.0.1:7201");
        using var channel = GrpcChannel.ForAddress($"https://{address}", new() { HttpHandler = handler });
        var client = new PlacementService.PlacementServiceClient(channel);
        var worker = await client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" });
        await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId });
    }

    private static async Task<string[]> RunScriptAsync(string[] login)
    {
        var script = Path.Combine(AppContext.BaseDirectory, "Scripting", "tenant-life.sh");
        var start = new ProcessStartInfo("bash", [script, CliProcess.LauncherPath, CliProcess.ProgramPath, .. login])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        process.ExitCode.Should().Be(0, "the script printed:\n{0}{1}", await output, errors);
        return (await output).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
