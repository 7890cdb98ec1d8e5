using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Members;

/// <summary>The addresses of one cluster's nodes lead to two clusters.</summary>
[Trait("Category", "Long")]
public sealed class SecondClusterTests
{
    private const string Finding = "node 1 has founded a second, empty cluster";

    [Fact]
    public async Task FounderWithoutShards_RefusesClients_UntilTheAdviceIsFollowed()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var first = cluster.Nodes[0];
        var allAddresses = string.Join(',', cluster.Nodes.Select(node => node.Addresses.Grpc));
        await CreateCollectionAsync(first, "docs");
        await using var founder = await StartSecondClusterAsync(cluster);

        // A freeze skips ids, but gives none out.
        await RunUntilDoneAsync("freeze", "declare", "-a", founder.Addresses.Grpc);
        await RunUntilDoneAsync("freeze", "leave", "--yes", "-a", founder.Addresses.Grpc);
        await StartOtherNodesAsync(cluster);
        await founder.WaitForOutputAsync(Finding);

        using var http = new HttpClient();
        using var readiness = await http.GetAsync(new Uri($"http://{founder.Addresses.Http}/readyz"));
        readiness.IsSuccessStatusCode.Should().BeFalse();
        var refusal = await Assert.ThrowsAsync<RpcException>(founder.GetCollectionNamesAsync);
        refusal.StatusCode.Should().Be(StatusCode.Unavailable);
        (await RunUntilDoneAsync("collections", "-a", allAddresses)).Should().Contain("docs");
        foreach (var addresses in new[] { allAddresses, founder.Addresses.Grpc, cluster.Nodes[1].Addresses.Grpc })
        {
            (await WaitForFindingAsync(addresses)).Should().ContainAll(Finding, "-initial-members")
                .And.NotContain("restore");
        }

        await founder.KillAsync();
        Directory.Delete(cluster.GetDataDirectory(first), recursive: true);
        first.Start();
        await first.WaitUntilReadyAsync();
        (await first.GetCollectionNamesAsync()).Should().Equal("docs");
    }

    [Fact]
    public async Task FounderWithShards_KeepsServing_AndDoctorNamesBothClusters()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await using var founder = await StartSecondClusterAsync(cluster);
        await CreateCollectionAsync(founder, "newer");

        await StartOtherNodesAsync(cluster);
        await founder.WaitForOutputAsync("is calling from cluster");

        (await founder.GetCollectionNamesAsync()).Should().Equal("newer");
        var (used, empty) = (founder.Addresses.Grpc, cluster.Nodes[1].Addresses.Grpc);
        foreach (var addresses in new[] { $"{used},{empty}", $"{empty},{used}" })
        {
            (await WaitForFindingAsync(addresses)).Should()
                .ContainAll("different clusters", $"{used} has 1 collection", $"{empty} has 0 collections");
        }
    }

    // Stops all nodes. Node 1 then loses its data, and starts with a list that names only itself.
    private static async Task<DriverProcess> StartSecondClusterAsync(ProcessCluster cluster)
    {
        await Task.WhenAll(cluster.Nodes.Select(node => node.KillAsync()));
        var first = cluster.Nodes[0];
        Directory.Delete(cluster.GetDataDirectory(first), recursive: true);
        var founder = cluster.CreateNodeWithInitialMembers(first, $"1:{first.Addresses.Raft}");
        founder.Start();
        return founder;
    }

    private static Task StartOtherNodesAsync(ProcessCluster cluster)
    {
        cluster.Nodes[1].Start();
        cluster.Nodes[2].Start();
        return Task.WhenAll(cluster.Nodes.Skip(1).Select(node => node.WaitUntilReadyAsync()));
    }

    private static async Task CreateCollectionAsync(DriverProcess node, string name)
    {
        await ProcessCluster.EnrollWorkerViaAsync(node);
        await node.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 });
    }

    private static Task<string> WaitForFindingAsync(string addresses) => RunUntilAsync(
        run => run.ExitCode == 7 && run.Output.Contains("\"second-cluster\"", StringComparison.Ordinal),
        ["doctor", "-o", "json", "-a", addresses]);

    private static Task<string> RunUntilDoneAsync(params string[] arguments) =>
        RunUntilAsync(run => run.ExitCode == 0, arguments);

    private static async Task<string> RunUntilAsync(Func<CliRun, bool> condition, string[] arguments)
    {
        CliRun? run = null;
        await Eventually.TrueAsync(async () => condition(run = await InProcessCli.RunAsync(arguments)), () => $"{run}");
        return run!.Output;
    }
}
