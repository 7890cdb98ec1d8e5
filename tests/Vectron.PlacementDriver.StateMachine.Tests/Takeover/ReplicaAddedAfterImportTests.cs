using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using static Vectron.PlacementDriver.Testing.States.ImportSamples;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>
/// Worker 4 is imported with shard 2. Before the old driver is killed, it adds that worker to shard 1 as well.
/// </summary>
public sealed class ReplicaAddedAfterImportTests
{
    private readonly TestCluster cluster = new();

    public ReplicaAddedAfterImportTests()
    {
        var import = ImportWithShards(Shard(1, 0, 99, 1, 1, 2, 3), Shard(2, 100, ulong.MaxValue, 1, 1, 2, 4));
        cluster.Apply(import with { Workers = [Worker(1), Worker(2), Worker(3), Worker(4)] });
        cluster.Apply(CreateHeartbeat(1, [1, 2]) with { Memberships = [new(1, 9, [1, 2, 3, 4])] });
        cluster.Apply(CreateHeartbeat(2, [1, 2]));
        cluster.Apply(CreateHeartbeat(3, [1]));
        cluster.Apply(CreateHeartbeat(4, [1, 2]));
    }

    [Fact]
    public void Heartbeats_WithTheExtraReplica_DeleteNothingAndLeadToTheManual()
    {
        cluster.Current.Freeze.Should().BeNull();
        GetListedShards(4).Should().BeEmpty("workers ignore an empty list");
        GetListedShards(1).Should().Equal(1, 2);
        cluster.Shard(1).Replicas.Should().Equal(1UL, 2UL, 3UL);
        cluster.Current.GetFindingsText("worker-disk").Should()
            .Contain("after the import, see docs/appendices/migration.md");
    }

    [Fact]
    public void MaintenanceAndRestart_AsInTheManual_ReturnTheWorkerWithItsImportedShards()
    {
        cluster.Apply(new SetWorkerMaintenance(4, cluster.UnixMs + 7_200_000)).IsAccepted.Should().BeTrue();
        GetRoutedWorkers().Should().Equal(1UL, 2UL);

        // A restarted worker runs nothing until it gets a list.
        cluster.Register(4).Id.Should().Be(4);
        cluster.Apply(CreateHeartbeat(4, []));
        GetListedShards(4).Should().Equal(2);
        cluster.Apply(new SetWorkerMaintenance(4, 0));
        cluster.Apply(CreateHeartbeat(4, [2]));

        GetRoutedWorkers().Should().Equal(1UL, 2UL, 4UL);
        cluster.Current.GetFinding("worker-disk").Should().BeNull();
    }

    [Fact]
    public void Advice_ForAShardThatWasCreatedAfterTheImport_DoesNotLeadToARestart()
    {
        cluster.Apply(CreateHeartbeat(4, [2, 3]));

        cluster.Current.GetFindingsText("worker-disk").Should().Contain("shard 3").And.NotContain("migration.md");
    }

    private static RecordHeartbeat CreateHeartbeat(ulong workerId, ulong[] shardIds) =>
        TestCluster.Heartbeat(workerId) with
        {
            RunningShards = [.. shardIds],
            Leaders = [.. shardIds.Select(id => new ShardLeaderReport(id, 1))],
        };

    private IEnumerable<int> GetListedShards(ulong workerId) => cluster.GetAssignments(workerId).EnumerateArray()
        .Select(assignment => assignment.GetProperty("shard_info").GetProperty("shard_id").GetInt32());

    private IEnumerable<ulong> GetRoutedWorkers() =>
        ShardRouter.GetRoute(cluster.Current, cluster.Shard(2)).Targets.Select(worker => worker.Id);
}
