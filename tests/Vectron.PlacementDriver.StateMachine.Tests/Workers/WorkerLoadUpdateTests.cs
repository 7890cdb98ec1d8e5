using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>A load update carries only what has changed.</summary>
public sealed class WorkerLoadUpdateTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Fact]
    public void Find_ReturnsOnlyWhatChanged()
    {
        var stored = cluster.Worker(1);
        var latest = stored with
        {
            Load = stored.Load with { VectorCount = 1 },
            ShardLoads = [new ShardLoad(1, 1, 0)],
            Indexes = [new ReplicaIndex(1, 1)],
        };
        var empty = new WorkerLoadUpdate(1);

        Find(stored).Should().BeNull();
        Find(stored with { Load = latest.Load }).Should().Be(empty with { Load = latest.Load });
        Find(stored with { ShardLoads = latest.ShardLoads }).Should().Be(empty with { ShardLoads = latest.ShardLoads });
        Find(stored with { Indexes = latest.Indexes }).Should().Be(empty with { Indexes = latest.Indexes });

        WorkerLoadUpdate? Find(Worker worker) => WorkerLoadUpdate.Find(stored, worker, includeMinorChanges: true);
    }
}
