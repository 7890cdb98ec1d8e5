using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

/// <summary>Tests which heartbeats the leader answers without a log entry.</summary>
public sealed class SteadyHeartbeatsTests
{
    private const long LastHeartbeatUnixMs = 1_000_000;

    private readonly PlacementStateMachine machine = new();
    private readonly RecordHeartbeat heartbeat = new(1, WorkerLoad.None, [], [], [], []);

    public SteadyHeartbeatsTests()
    {
        machine.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest });
        var registration = new RegisterWorker("worker:1", "worker:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), "");
        _ = machine.Apply(new CommandBatch(LastHeartbeatUnixMs, [new Domain.Proposal(Guid.Empty, registration), new Domain.Proposal(Guid.Empty, heartbeat)]), 1);
    }

    // The leader may just have marked the worker as silent, in an entry that is not applied yet.
    [Theory]
    [InlineData(29_999, true)]
    [InlineData(30_000, false)]
    public async Task Heartbeat_AfterTheUnhealthyTimeout_NeedsALogEntry(long silentMs, bool isSteady)
    {
        var time = new SettableTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(LastHeartbeatUnixMs + silentMs));
        var clock = new ClusterClock(time, () => machine.Current.ClockUnixMs);
        var heartbeats = new SteadyHeartbeats(new LoneLeader(), () => machine.Current, clock, new HeartbeatBuffer(), TimeProvider.System);
        var appended = ImmutableArray<Domain.Proposal>.Empty;

        var answered = await heartbeats.TryAnswerAsync(heartbeat, key: null);
        _ = await new SteadyHeartbeats(new LoneLeader(), () => machine.Current, clock, new HeartbeatBuffer(), TimeProvider.System)
            .HandleBatchAsync([new Domain.Proposal(Guid.Empty, heartbeat)], Append, CancellationToken.None);

        (answered is not null).Should().Be(isSteady);
        appended.IsEmpty.Should().Be(isSteady, "forwarded heartbeats are treated the same");

        Task<(SendResult, PendingBatch.Stamp?)> Append(ImmutableArray<Domain.Proposal> proposals, CancellationToken cancellationToken)
        {
            appended = proposals;
            return Task.FromResult<(SendResult, PendingBatch.Stamp?)>((SendResult.Applied, new PendingBatch.Stamp(2, [CommandOutcome.Accepted(1)])));
        }
    }
}
