using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>Which data of steady heartbeats is written to the log, and how it is applied.</summary>
public sealed class SignificantLoadChangeTests
{
    private readonly Worker worker = TestCluster.WithOneShard().Worker(1) with { Indexes = null };

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void WorkerLoad_IsWrittenFromEachThresholdOn(int shortfall, bool isWritten)
    {
        WorkerLoad[] loads =
        [
            WorkerLoad.None with { VectorCount = 100 - shortfall },
            WorkerLoad.None with { MilliQueriesPerSecond = 1_000 - shortfall },
            WorkerLoad.None with { MemoryBytes = (64 * 1_024 * 1_024) - shortfall },
            WorkerLoad.None with { CpuMilliPercent = 10_000 - shortfall },
            WorkerLoad.None with { MemoryMilliPercent = 1_000 - shortfall },
            WorkerLoad.None with { DiskMilliPercent = 1_000 - shortfall },
        ];
        var stored = worker with { Load = WorkerLoad.None };

        foreach (var load in loads)
        {
            IsWritten(stored, stored with { Load = load }).Should().Be(isWritten);
        }
    }

    [Fact]
    public void ShardLoads_AreWrittenForOtherShardsOrALargeChange()
    {
        var load = new ShardLoad(ShardId: 1, Vectors: 5_000, MilliQueriesPerSecond: 0);
        bool AreWritten(ImmutableArray<ShardLoad> latest) =>
            IsWritten(worker with { ShardLoads = [load] }, worker with { ShardLoads = latest });

        AreWritten([]).Should().BeTrue();
        AreWritten([load with { ShardId = 2 }]).Should().BeTrue();
        AreWritten([load with { Vectors = 5_500 }]).Should().BeTrue();
        AreWritten([load with { MilliQueriesPerSecond = 1_000 }]).Should().BeTrue();
        AreWritten([load with { Vectors = 5_499, MilliQueriesPerSecond = 999 }]).Should().BeFalse();
    }

    [Fact]
    public void Indexes_AreWrittenForOtherShardsOrAStepThatMatters()
    {
        const ulong Compaction = CopyEvidence.CompactionStartIndex;
        const ulong LargeStep = CopyEvidence.MaxMissedEntries / 2;
        Worker At(ulong applied, ulong shardId = 1) => worker with { Indexes = [new ReplicaIndex(shardId, applied)] };

        IsWritten(worker, At(1)).Should().BeTrue();
        IsWritten(At(1), At(1, shardId: 2)).Should().BeTrue();
        IsWritten(At(2), At(1)).Should().BeTrue();
        IsWritten(At(1), At(2)).Should().BeFalse();
        IsWritten(At(Compaction - 1), At(Compaction)).Should().BeTrue();
        IsWritten(At(Compaction), At(Compaction + LargeStep)).Should().BeTrue();
        IsWritten(At(Compaction), At(Compaction + LargeStep - 1)).Should().BeFalse();
    }

    [Fact]
    public void ApplyTo_KeepsUnchangedValuesAndSkipsShardsThatAreNotHosted()
    {
        var update = new WorkerLoadUpdate(1)
        {
            Load = WorkerLoad.None with { VectorCount = 7 },
            ShardLoads = [new ShardLoad(1, 7, 0), new ShardLoad(2, 7, 0)],
            Indexes = [new ReplicaIndex(1, 7), new ReplicaIndex(2, 7)],
        };

        var updated = update.ApplyTo(worker);

        updated.Load.Should().Be(update.Load);
        updated.ShardLoads.Should().Equal(new ShardLoad(1, 7, 0));
        updated.Indexes!.Value.Should().Equal(new ReplicaIndex(1, 7));
        new WorkerLoadUpdate(1).ApplyTo(updated).Should().Be(updated);
    }

    [Fact]
    public void WithHeartbeatDataOf_IgnoresOlderDataAndOtherRegistrations()
    {
        var busy = worker with { Load = WorkerLoad.None with { VectorCount = 7 } };

        worker.WithHeartbeatDataOf(busy).Should().Be(busy);
        worker.WithHeartbeatDataOf(null).Should().Be(worker);
        worker.WithHeartbeatDataOf(busy with { RegisteredUnixMs = 1 }).Should().Be(worker);
        worker.WithHeartbeatDataOf(busy with { LastHeartbeatUnixMs = 1 }).Should().Be(worker);
    }

    private static bool IsWritten(Worker stored, Worker latest) =>
        WorkerLoadUpdate.Find(stored, latest, includeMinorChanges: false) is not null;
}
