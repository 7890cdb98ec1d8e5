using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>The messages that an operator sees while two of three nodes are down.</summary>
[Trait("Category", "Long")]
public sealed class LostMajorityMessagesTests
{
    [Fact]
    public async Task Commands_WithoutAMajority_ReportTheMissingMajority()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync();
        await Task.WhenAll(cluster.Nodes.Skip(1).Select(node => node.KillAsync()));
        var addresses = string.Join(',', cluster.Nodes.Select(node => node.Addresses.Grpc));

        var statusRun = await InProcessCli.RunAsync("status", "--address", addresses);
        var schedulingRun = await InProcessCli.RunAsync("scheduling", "--address", addresses);
        var createRun = await InProcessCli.RunAsync("collections", "create", "docs", "--dimension", "4", "--address", addresses);

        statusRun.ExitCode.Should().Be((int)ExitCode.Unreachable, statusRun.ToString());
        // The status shows that only one of the three nodes answers.
        statusRun.Output.Should().Contain("unavailable").And.Contain("1 of 3 answer").And.Contain("workers      1")
            .And.Contain("a majority of the nodes").And.Contain($"node 2 at {cluster.Nodes[1].Addresses.Raft}: does not answer");
        foreach (var run in (CliRun[])[schedulingRun, createRun])
        {
            run.ExitCode.Should().Be((int)ExitCode.Unreachable);
            run.Errors.Should().Contain("a majority of the nodes", "the node reports the cause before the client times out");
        }
    }
}
