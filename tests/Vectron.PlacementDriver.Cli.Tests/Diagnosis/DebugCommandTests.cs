using System.Runtime.Versioning;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

[Collection(SharedCluster.Name)]
public sealed class DebugCommandTests(ClusterFixture cluster) : IDisposable
{
    private readonly DebugFile file = new();

    public void Dispose() => file.Dispose();

    [Fact]
    public async Task File_HoldsEveryReport_AndEachNodesMetrics()
    {
        var run = await InProcessCli.RunAsync(file.GetArguments(cluster.Nodes));

        (run.ExitCode, run.Errors).Should().Be((0, ""));
        run.Output.Should().NotContainAny("missing", "outdated");
        var entries = file.Read();
        entries.Keys.Should().BeEquivalentTo(
        [
            "README.txt", "versions.txt", "metrics/node-1.txt", "metrics/node-2.txt", "metrics/node-3.txt",
            .. DebugFile.Reports.SelectMany(name => new[] { $"{name}.txt", $"{name}.json" }),
        ]);
        entries["settings.txt"].Should().Be((await cluster.RunAsync("settings", "get")).Output);
        entries["settings.json"].Should().Be((await cluster.RunAsync("settings", "get", "-o", "json")).Output);
        entries["workers.txt"].Should().ContainAll("worker-4:9190", "worker-4:9191");
        entries["collections.txt"].Should().Be((await cluster.RunAsync("collections")).Output);
        entries["shard-problems.txt"].Should().Be((await cluster.RunAsync("shards", "--problems")).Output);
        entries["README.txt"].Should().Contain("each node's log");
        entries["versions.txt"].Should().MatchRegex(@"vectron-pd: \d+\.\d+").And.MatchRegex(@"node 3: \d+\.\d+");
        entries["metrics/node-3.txt"].Should().ContainAll("service_instance_id=\"1/3\"", "vectron_pd_");
        entries["README.txt"].Should().NotContain(file.Folder.Name);
    }

    [LinuxFact("checks file modes")]
    [SupportedOSPlatform("linux")]
    public async Task File_IsReadableOnlyByItsOwner_AndIsNeverOverwritten()
    {
        await InProcessCli.RunAsync(file.GetArguments(cluster.Nodes));
        var content = await File.ReadAllBytesAsync(file.FullPath);

        var second = await InProcessCli.RunAsync(file.GetArguments(cluster.Nodes));

        second.ExitCode.Should().Be((int)ExitCode.WrongUsage);
        second.Errors.Should().Contain("exists");
        (await File.ReadAllBytesAsync(file.FullPath)).Should().Equal(content);
        File.GetUnixFileMode(file.FullPath).Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        file.Folder.GetFiles().Should().ContainSingle();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Dash_WritesTheFileToStandardOutput()
    {
        using var process = CliProcess.Start(
            "debug", "-", "--address", cluster.Addresses, "--http-port", cluster.HttpPorts);
        var errors = process.StandardError.ReadToEndAsync();
        await using (var output = File.Create(file.FullPath))
        {
            await process.StandardOutput.BaseStream.CopyToAsync(output).WaitAsync(Eventually.Limit);
        }

        (await errors).Should().BeEmpty();
        file.Read().Should().ContainKeys("status.txt", "metrics/node-1.txt");
    }

    [Theory]
    [InlineData(1, "both run on 127.0.0.1")]
    [InlineData(2, "2 ports for 3 members")]
    [Trait("Category", "Long")]
    public async Task Ports_ThatDoNotFitTheMembers_CostOnlyTheMetrics(int portCount, string reason)
    {
        var ports = string.Join(',', cluster.HttpPorts.Split(',').Take(portCount));

        var run = await cluster.RunAsync("debug", file.FullPath, "--http-port", ports);

        run.ExitCode.Should().Be(0);
        run.Output.Should().Match($"*missing metrics: *{reason}*");
        file.Read().Should().ContainKey("workers.txt").And.NotContainKey("metrics/node-1.txt");
    }

    [Theory]
    [InlineData(200, "vectron_pd_workers 4", "saved metrics/address-1")]
    [InlineData(200, "the page of another program", "not a node's metrics")]
    [InlineData(503, "vectron_pd_workers 4", "503")]
    public async Task Node_ThatAnswersNoCall_IsAskedOnceForItsMetrics(int status, string body, string outcome)
    {
        var (httpPort, requests) = (FreePorts.Take(), 0);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.ListenLocalhost(httpPort));
        await using var server = builder.Build();
        server.Run(context =>
        {
            Interlocked.Increment(ref requests);
            context.Response.StatusCode = status;
            return context.Response.WriteAsync(body);
        });
        await server.StartAsync();
        await using var node = await FakeDriverNode.StartFailingAsync(StatusCode.PermissionDenied, "operators only");

        var run = await InProcessCli.RunAsync(
            "debug", file.FullPath, "--address", node.Address, "--http-port", $"{httpPort}", "--timeout", "50s");

        run.ExitCode.Should().Be((int)ExitCode.Forbidden);
        requests.Should().Be(1);
        var entries = file.Read();
        entries["README.txt"].Should().Match("*missing status, doctor*: operators only*").And.Contain(outcome);
        entries.ContainsValue(body).Should().Be(outcome.StartsWith("saved", StringComparison.Ordinal));
    }
}
