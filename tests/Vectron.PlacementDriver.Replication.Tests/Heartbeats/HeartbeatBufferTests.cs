using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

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
        Apply(CreateHeartbeat(0));
        Apply(new CreateCollection("docs", 4, Distance.Cosine));
        Apply(CreateHeartbeat(0));
    }

    private static RegisterWorker Registration { get; } = new(
        "worker:1", "worker:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");

    [Fact]
    public void BuildDueCommand_WithRegularHeartbeats_WritesTheHeartbeatTimeOncePerInterval()
    {
        ReceiveHeartbeat(CreateHeartbeat(0), afterMs: 5_000);
        buffer.BuildDueCommand(machine.Current, unixMs).Should().BeNull();
        ReceiveHeartbeat(CreateHeartbeat(0), afterMs: 5_000);

        var dueCommand = buffer.BuildDueCommand(machine.Current, unixMs + 100)!;

        dueCommand.WorkerIds.Should().Equal(WorkerId);
        dueCommand.AgesMs.Should().Equal(100);
        Apply(dueCommand);
        machine.Current.Workers[WorkerId].LastHeartbeatUnixMs.Should().Be(unixMs);
        buffer.BuildDueCommand(machine.Current, unixMs + IntervalMs).Should().BeNull("the worker has sent no newer heartbeat");
    }

    [Fact]
    public void BuildDueCommand_AfterHeartbeatsWithQueryRates_GivesTheSameStateAsLoggingEachHeartbeat()
    {
        var referenceMachine = new PlacementStateMachine();
        referenceMachine.Restore(machine.Current);
        foreach (var rate in (ReadOnlySpan<long>)[80_000, 40_000, 90_000])
        {
            ReceiveHeartbeat(CreateHeartbeat(rate), afterMs: 5_000);
            referenceMachine.Apply(new CommandBatch(unixMs, [new Proposal(Guid.Empty, CreateHeartbeat(rate))]), referenceMachine.Current.AppliedIndex + 1);
        }

        Apply(buffer.BuildDueCommand(machine.Current, unixMs)!);

        machine.Current.Workers[WorkerId].Should().BeEquivalentTo(referenceMachine.Current.Workers[WorkerId]);
    }

    [Fact]
    public void PrepareForLog_BeforeARegistration_WritesTheLatestReplicaProgress()
    {
        ReceiveHeartbeat(CreateHeartbeat(0) with { Progress = [new ShardProgressReport(1, 7, 1)] }, afterMs: 1_000);

        buffer.PrepareForLog(machine.Current, [new Proposal(Guid.Empty, CreateHeartbeat(0))], unixMs).Should().ContainSingle();
        Apply(buffer.PrepareForLog(machine.Current, [new Proposal(Guid.Empty, Registration)], unixMs)[0].Command.Should().BeOfType<RecordSteadyBeats>().Subject);
        Apply(Registration);

        machine.Current.Workers[WorkerId].Indexes!.Value.Should().Equal(new ReplicaIndex(1, 7));
    }

    [Fact]
    public void FilterStillSilent_WithABufferedHeartbeat_OmitsTheWorker()
    {
        ImmutableArray<SilentWorker> silentWorkers = [new SilentWorker(WorkerId, unixMs), new SilentWorker(2, unixMs)];

        ReceiveHeartbeat(CreateHeartbeat(0), afterMs: 1);

        buffer.FilterStillSilent(machine.Current, silentWorkers).Should().Equal(new SilentWorker(2, silentWorkers[1].LastHeartbeatUnixMs));
    }

    // A buffered heartbeat can no longer be written once the worker has registered again or been marked as unhealthy.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FilterStillSilent_WhenTheBufferedHeartbeatCanNeverBeWritten_IncludesTheWorker(bool registersAgain)
    {
        var lastBufferedWorker = buffer.Evaluate(machine.Current, CreateHeartbeat(0), key: null, unixMs + 40_001)!;
        unixMs += 40_000;
        Apply(registersAgain ? Registration : new MarkWorkersUnhealthy([new SilentWorker(WorkerId, unixMs - 40_000)]));
        buffer.Record(CreateHeartbeat(0), lastBufferedWorker);
        var storedWorker = machine.Current.Workers[WorkerId];
        storedWorker.IsServing.Should().BeFalse();

        ImmutableArray<SilentWorker> silentWorkers = [new SilentWorker(WorkerId, storedWorker.LastHeartbeatUnixMs)];

        buffer.BuildDueCommand(machine.Current, unixMs + 600_000).Should().BeNull();
        buffer.FilterStillSilent(machine.Current, silentWorkers).Should().Equal(silentWorkers, "a worker that dies now must eventually be marked as down");
    }

    [Fact]
    public void BuildDueCommand_WhileTheCpuLoadVaries_StillWritesTheReplicaProgress()
    {
        for (var index = 1UL; index <= 6; index++)
        {
            ReceiveHeartbeat(CreateHeartbeat(0) with
            {
                Load = WorkerLoad.None with { CpuMilliPercent = index % 2 == 0 ? 0 : 50_000 },
                Progress = [new ShardProgressReport(1, index, 1)],
            }, afterMs: IntervalMs);
            Apply(buffer.BuildDueCommand(machine.Current, unixMs)!);
        }

        machine.Current.Workers[WorkerId].Indexes!.Value.Single().Applied.Should().BeGreaterThanOrEqualTo(3, "progress must be written within 30 s, and index 3 was reported 30 s ago");
    }

    [Fact]
    public void BuildDueCommand_WithLargeLoadReports_SplitsTheReportsAcrossLogEntries()
    {
        ImmutableArray<ShardLoad> loads = [.. Enumerable.Range(1, 2_000).Select(id => new ShardLoad((ulong)id, 1, 1))];
        var workers = Enumerable.Range(1, 8).Select(id => machine.Current.Workers[WorkerId] with { Id = (ulong)id }).ToArray();
        machine.Restore(machine.Current with { Workers = workers.Aggregate(machine.Current.Workers, (all, worker) => all.SetItem(worker.Id, worker)) });
        unixMs += IntervalMs;
        Array.ForEach(workers, worker => buffer.Record(CreateHeartbeat(0), worker with { LastHeartbeatUnixMs = unixMs, ShardLoads = loads }));

        var writtenWorkerIds = new List<ulong>();
        for (var round = 0; buffer.BuildDueCommand(machine.Current, unixMs) is { } dueCommand; round++)
        {
            round.Should().BeLessThan(workers.Length, "each command should write at least one worker");
            HeartbeatBuffer.IsFull(dueCommand).Should().Be(writtenWorkerIds.Count + dueCommand.WorkerIds.Length < 8);
            dueCommand.EstimateBytes().Should().BeLessThan(1 << 20, "reads wait while an entry is applied");
            writtenWorkerIds.AddRange(dueCommand.Loads.Select(load => load.WorkerId));
            Apply(dueCommand);
        }

        writtenWorkerIds.Order().Should().Equal(1, 2, 3, 4, 5, 6, 7, 8);
    }

    [Fact]
    public void Evaluate_HeartbeatWithAnIdempotencyKey_RequiresALogEntry()
    {
        var key = new IdempotencyKey("key", new string('a', 64));

        buffer.Evaluate(machine.Current, CreateHeartbeat(0), key: null, unixMs).Should().NotBeNull();
        buffer.Evaluate(machine.Current, CreateHeartbeat(0), key, unixMs).Should().BeNull();
    }

    private RecordHeartbeat CreateHeartbeat(long milliQueriesPerSecond)
    {
        var shards = machine.Current.Workers.GetValueOrDefault(WorkerId)?.Shards ?? [];
        return new RecordHeartbeat(
            WorkerId, WorkerLoad.None, [.. shards], [.. shards.Select(id => new ShardLeaderReport(id, WorkerId))], [], [])
        {
            ShardLoads = [.. shards.Select(id => new ShardLoad(id, 5, milliQueriesPerSecond))],
        };
    }

    private void ReceiveHeartbeat(RecordHeartbeat heartbeat, long afterMs)
    {
        unixMs += afterMs;
        buffer.Record(heartbeat, buffer.Evaluate(machine.Current, heartbeat, key: null, unixMs)!);
    }

    private void Apply(Command command) =>
        machine.Apply(new CommandBatch(unixMs, [new Proposal(Guid.Empty, command)]), ++index).Single().IsAccepted.Should().BeTrue();
}
