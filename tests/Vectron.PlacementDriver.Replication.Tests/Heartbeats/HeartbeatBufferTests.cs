using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Domain.Workers.Replicas;
using Vectron.PlacementDriver.Replication.Heartbeats;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

public sealed class HeartbeatBufferTests
{
    private const ulong WorkerId = 1;
    private const long IntervalMs = 10_000;

    private readonly PlacementStateMachine machine = new();
    private readonly HeartbeatBuffer buffer = new();
    private long unixMs = 1_000_000;
    private long index;

    public HeartbeatBufferTests()
    {
        machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
        Apply(Registration);
        Apply(Heartbeat(0));
        Apply(new CreateCollection("docs", 4, Distance.Dot));
        Apply(Heartbeat(0));
    }

    private static RegisterWorker Registration { get; } = new(
        "worker:1", "worker:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    [Fact]
    public void FindDue_WithRegularHeartbeats_WritesTheTimeOncePerInterval()
    {
        ReceiveHeartbeat(Heartbeat(0), afterMs: 5_000);
        buffer.FindDue(machine.Current, unixMs).Should().BeNull();
        ReceiveHeartbeat(Heartbeat(0), afterMs: 5_000);

        var due = buffer.FindDue(machine.Current, unixMs + 100)!;

        due.WorkerIds.Should().Equal(WorkerId);
        due.AgesMs.Should().Equal(100);
        Apply(due);
        machine.Current.Workers[WorkerId].LastHeartbeatUnixMs.Should().Be(unixMs);
        buffer.FindDue(machine.Current, unixMs + IntervalMs).Should().BeNull("the worker has sent no newer heartbeat");
    }

    [Fact]
    public void FindDue_AfterHeartbeatsWithRates_GivesTheSameStateAsLoggedHeartbeats()
    {
        var log = new PlacementStateMachine();
        log.Restore(machine.Current);
        foreach (var rate in (ReadOnlySpan<long>)[80_000, 40_000, 90_000])
        {
            ReceiveHeartbeat(Heartbeat(rate), afterMs: 5_000);
            log.Apply(new CommandBatch(unixMs, [new Proposal(Guid.Empty, Heartbeat(rate))]), log.Current.AppliedIndex + 1);
        }

        Apply(buffer.FindDue(machine.Current, unixMs)!);

        machine.Current.Workers[WorkerId].Should().BeEquivalentTo(log.Current.Workers[WorkerId]);
    }

    [Fact]
    public void FindNeededBy_ARegistration_WritesTheLatestReplicaProgress()
    {
        ReceiveHeartbeat(Heartbeat(0) with { Progress = [new ShardProgressReport(1, 7, 1)] }, afterMs: 1_000);

        buffer.FindHeartbeatsToWriteFirst(machine.Current, [new Proposal(Guid.Empty, Heartbeat(0))], unixMs).Should().BeNull();
        Apply(buffer.FindHeartbeatsToWriteFirst(machine.Current, [new Proposal(Guid.Empty, Registration)], unixMs)!);
        Apply(Registration);

        machine.Current.Workers[WorkerId].EarlierIndexes!.Value.Should().Equal(new ReplicaIndex(1, 7));
    }

    [Fact]
    public void StillSilent_WithABufferedHeartbeat_OmitsTheWorker()
    {
        ImmutableArray<SilentWorker> silentWorkers = [new SilentWorker(WorkerId, unixMs), new SilentWorker(2, unixMs)];

        ReceiveHeartbeat(Heartbeat(0), afterMs: 1);

        buffer.FilterStillSilent(machine.Current, silentWorkers).Should().Equal(new SilentWorker(2, silentWorkers[1].LastHeartbeatUnixMs));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void StillSilent_WhenTheLastHeartbeatCanNeverBeWritten_IncludesTheWorker(bool registersAgain)
    {
        var last = buffer.Evaluate(machine.Current, Heartbeat(0), key: null, unixMs + 40_001)!;
        unixMs += 40_000;
        Apply(registersAgain ? Registration : new MarkWorkersUnhealthy([new SilentWorker(WorkerId, unixMs - 40_000)]));
        buffer.Record(last);
        var written = machine.Current.Workers[WorkerId];
        written.IsServing.Should().BeFalse();

        ImmutableArray<SilentWorker> silentWorkers = [new SilentWorker(WorkerId, written.LastHeartbeatUnixMs)];

        buffer.FindDue(machine.Current, unixMs + 600_000).Should().BeNull();
        buffer.FilterStillSilent(machine.Current, silentWorkers).Should().Equal(silentWorkers, "a worker that dies now must eventually be marked as down");
    }

    [Fact]
    public void FindDue_WhileTheCpuLoadVaries_AlsoWritesOtherSmallChanges()
    {
        for (var index = 1UL; index <= 6; index++)
        {
            ReceiveHeartbeat(Heartbeat(0) with
            {
                Load = WorkerLoad.None with { CpuMilliPercent = index % 2 == 0 ? 0 : 50_000 },
                Progress = [new ShardProgressReport(1, index, 1)],
            }, afterMs: IntervalMs);
            Apply(buffer.FindDue(machine.Current, unixMs)!);
        }

        machine.Current.Workers[WorkerId].Indexes!.Value.Single().Applied.Should().BeGreaterThanOrEqualTo(3, "index 3 was reported 30 s ago");
    }

    [Fact]
    public void FindDue_WithLargeLoadReports_SplitsThemAcrossEntries()
    {
        ImmutableArray<ShardLoad> loads = [.. Enumerable.Range(1, 10_000).Select(id => new ShardLoad((ulong)id, 1, 1))];
        var workers = Enumerable.Range(1, 8).Select(id => machine.Current.Workers[WorkerId] with { Id = (ulong)id }).ToArray();
        machine.Restore(machine.Current with { Workers = workers.Aggregate(machine.Current.Workers, (all, worker) => all.SetItem(worker.Id, worker)) });
        unixMs += IntervalMs;
        Array.ForEach(workers, worker => buffer.Record(worker with { LastHeartbeatUnixMs = unixMs, ShardLoads = loads }));

        var written = new List<ulong>();
        while (buffer.FindDue(machine.Current, unixMs) is { } due)
        {
            HeartbeatBuffer.IsFull(due).Should().Be(written.Count + due.WorkerIds.Length < 8);
            due.EstimateBytes().Should().BeLessThan(5 << 20, "larger entries could cause an election");
            written.AddRange(due.Loads.Select(load => load.WorkerId));
            Apply(due);
        }

        written.Order().Should().Equal(1, 2, 3, 4, 5, 6, 7, 8);
    }

    [Fact]
    public void Evaluate_AHeartbeatWithAnIdempotencyKey_SendsItThroughTheLog()
    {
        var key = new IdempotencyKey("key", new string('a', 64));

        buffer.Evaluate(machine.Current, Heartbeat(0), key: null, unixMs).Should().NotBeNull();
        buffer.Evaluate(machine.Current, Heartbeat(0), key, unixMs).Should().BeNull();
    }

    private RecordHeartbeat Heartbeat(long milliQueries)
    {
        var shards = machine.Current.Workers.GetValueOrDefault(WorkerId)?.Shards ?? [];
        return new RecordHeartbeat(
            WorkerId, WorkerLoad.None, [.. shards], [.. shards.Select(id => new ShardLeaderReport(id, WorkerId))], [], [])
        {
            ShardLoads = [.. shards.Select(id => new ShardLoad(id, 5, milliQueries))],
        };
    }

    private void ReceiveHeartbeat(RecordHeartbeat heartbeat, long afterMs)
    {
        unixMs += afterMs;
        buffer.Record(buffer.Evaluate(machine.Current, heartbeat, key: null, unixMs)!);
    }

    private void Apply(Command command) =>
        machine.Apply(new CommandBatch(unixMs, [new Proposal(Guid.Empty, command)]), ++index).Single().IsAccepted.Should().BeTrue();
}
