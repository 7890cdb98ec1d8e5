using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>
/// Creates and deletes collections. Each test has its own cluster, because other tests count the collections of the
/// shared cluster.
/// </summary>
[Collection(SharedCluster.Name)]
public sealed class CollectionCommandTests
{
    [Fact]
    public async Task CreateAndDelete_ValidAndInvalidRequests_ReportEachOutcome()
    {
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);
        var node = cluster.Nodes[0];
        for (var number = 1; number <= 3; number++)
        {
            var worker = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"w{number}:1", RaftAddress = $"w{number}:2" });
            await node.Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId });
        }

        var created = await RunAsync(node, "create", "docs", "--dimension", "8", "--distance", "euclidean");
        var duplicate = await RunAsync(node, "create", "docs", "--dimension", "8");
        var invalid = await RunAsync(node, "create", "flat", "--dimension", "0");
        var mistyped = await RunAsync(node, "delete", "dosc");
        var unconfirmed = await RunAsync(node, "delete", "docs");
        var deleted = await RunAsync(node, "delete", "docs", "--yes");
        var deletedAgain = await RunAsync(node, "delete", "docs", "--yes");

        created.Output.Trim().Should().Be("docs is created; to see its shards, run 'vectron-pd shards docs'");
        (duplicate.ExitCode, invalid.ExitCode, unconfirmed.ExitCode, deletedAgain.ExitCode).Should().Be((5, 2, 9, 4));
        mistyped.ExitCode.Should().Be(4, "an unknown collection fails before the confirmation prompt");
        invalid.Errors.Should().Contain("dimension");
        unconfirmed.Errors.Should().ContainAll("cannot be undone", "keep them on disk");
        deleted.Output.Trim().Should().Be("docs is deleted; the driver is taking its shards from the workers");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task CreateAndDelete_WithWait_ReturnOnceShardsHaveLeadersOrAreRemoved()
    {
        var cluster = new ClusterFixture();
        await cluster.InitializeAsync();
        try
        {
            await CreateAndDeleteWithWaitAsync(cluster);
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private static async Task CreateAndDeleteWithWaitAsync(ClusterFixture cluster)
    {
        var createTask = cluster.RunAsync("collections", "create", "notes", "--dimension", "8", "--wait");
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.ReportLeadersAsync("notes");
                return createTask.IsCompleted;
            },
            () => "the create command should finish once every shard has a leader");
        var timedOut = await cluster.RunAsync("collections", "delete", "notes", "--yes", "--wait", "--wait-timeout", "500ms");
        var recreated = await cluster.RunAsync("collections", "create", "notes", "--dimension", "8");
        var deleteTask = cluster.RunAsync("collections", "delete", "notes", "--yes", "--wait");
        await Eventually.TrueAsync(
            async () =>
            {
                await cluster.AcknowledgeDeletedShardsAsync();
                return deleteTask.IsCompleted;
            },
            () => "the delete command should finish once the workers have released the shards");

        (await createTask).Output.Trim().Should().Be("notes is created, and all its shards have a leader");

        // The progress counts the shards of the collection "notes" that still have no leader.
        (await createTask).Hints.Should().Match("*shards of notes without a leader: ? left*");
        timedOut.ExitCode.Should().Be(8, timedOut.ToString());
        timedOut.Output.Trim().Should().StartWith("notes is deleted; the driver is taking its shards from the workers; ")
            .And.EndWith("; the change continues");
        recreated.ExitCode.Should().Be(0);
        (await deleteTask).Output.Should().StartWith("notes is deleted, and the driver has released its shards")
            .And.ContainAll("still runs one of them", "keep them on disk");
    }

    private static Task<CliRun> RunAsync(DriverProcess node, params string[] arguments) =>
        InProcessCli.RunAsync(["collections", .. arguments, "--address", node.Addresses.Grpc]);
}
