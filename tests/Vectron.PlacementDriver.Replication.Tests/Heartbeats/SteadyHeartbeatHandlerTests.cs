using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

/// <summary>Tests which heartbeats the leader answers without a log entry.</summary>
public sealed class SteadyHeartbeatHandlerTests
{
    private const long LastHeartbeatUnixMs = 1_000_000;

    private readonly PlacementStateMachine machine = new();
    private readonly RecordHeartbeat heartbeat = new(1, WorkerLoad.None, [], [], [], []);

    public SteadyHeartbeatHandlerTests()
    {
        machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
        var registration = new RegisterWorker("worker:1", "worker:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");
        _ = machine.Apply(new CommandBatch(LastHeartbeatUnixMs, [new Domain.Proposal(Guid.Empty, registration), new Domain.Proposal(Guid.Empty, heartbeat)]), 1);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public async Task ReportOfASuspect_IsAppendedOnlyIfItNamesTheLastHeartbeat(long earlierMs, int expectedSuspectCount)
    {
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs + 5_000));
        var clock = new ClusterClock(time, () => machine.Current.ClockUnixMs);
        var handler = new SteadyHeartbeatHandler(new FakeLeader(), () => machine.Current, clock, new HeartbeatBuffer(), TimeProvider.System);
        var heartbeatUnixMs = (await handler.TryAnswerAsync(heartbeat, key: null))!.Value.Outcome.HeartbeatUnixMs!.Value;
        var report = new MarkWorkersSuspect([new SilentWorker(1, heartbeatUnixMs - earlierMs)]);

        _ = await handler.HandleBatchAsync([new Domain.Proposal(Guid.Empty, report)], AppendAsync, CancellationToken.None);

        machine.Current.Workers.Values.Count(worker => worker.IsSuspect).Should().Be(expectedSuspectCount);

        Task<(SendResult, PendingBatch.AppliedBatch?)> AppendAsync(ImmutableArray<Domain.Proposal> proposals, CancellationToken cancellationToken) =>
            Task.FromResult<(SendResult, PendingBatch.AppliedBatch?)>(
                (SendResult.Applied, new PendingBatch.AppliedBatch(2, machine.Apply(new CommandBatch(clock.NowUnixMs, proposals), 2))));
    }

    // After the timeout, the leader may already have marked the worker as unhealthy in an entry that is not applied
    // yet.
    [Theory]
    [InlineData(29_999, true)]
    [InlineData(30_000, false)]
    public async Task Heartbeat_AfterTheUnhealthyTimeout_NeedsALogEntry(long silentMs, bool isSteady)
    {
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs + silentMs));
        var clock = new ClusterClock(time, () => machine.Current.ClockUnixMs);
        var handler = new SteadyHeartbeatHandler(new FakeLeader(), () => machine.Current, clock, new HeartbeatBuffer(), TimeProvider.System);
        var appendedProposals = ImmutableArray<Domain.Proposal>.Empty;

        var response = await handler.TryAnswerAsync(heartbeat, key: null);
        _ = await new SteadyHeartbeatHandler(new FakeLeader(), () => machine.Current, clock, new HeartbeatBuffer(), TimeProvider.System)
            .HandleBatchAsync([new Domain.Proposal(Guid.Empty, heartbeat)], AppendAsync, CancellationToken.None);

        (response is not null).Should().Be(isSteady);
        appendedProposals.IsEmpty.Should().Be(isSteady, "a heartbeat that a follower forwards is handled like one sent directly to the leader");

        Task<(SendResult, PendingBatch.AppliedBatch?)> AppendAsync(ImmutableArray<Domain.Proposal> proposals, CancellationToken cancellationToken)
        {
            appendedProposals = proposals;
            return Task.FromResult<(SendResult, PendingBatch.AppliedBatch?)>((SendResult.Applied, new PendingBatch.AppliedBatch(2, [CommandOutcome.Accepted(1)])));
        }
    }
}
