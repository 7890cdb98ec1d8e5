using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the driver's leader: has a <see cref="HungReplicaDetector"/> examine each worker in turn, and proposes a command
/// when a worker's hung replicas change.
/// </summary>
internal sealed class HungReplicaMonitor : IScheduledTask
{
    // When this node begins to observe heartbeats, it collects reports for this long before it examines a worker.
    private const long WarmUpMs = HungReplicaDetector.LeaderStallMs;

    // The workers are divided into 30 groups, and one group is checked per second. Each worker is therefore checked
    // only twice a minute, which keeps the cost low even with a million shards.
    private const ulong WorkerGroupCount = 30;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly IReplicationHost replication;

    // The time during which this leader has been able to receive heartbeats without interruption.
    private readonly ObservationPeriod observationPeriod;
    private readonly HungReplicaDetector detector = new();

    // The start of the observation period to which the detector's observations belong.
    private long observationStartUnixMs;
    private ulong currentWorkerGroup;

    public HungReplicaMonitor(IReplicationHost replication, TimeProvider time)
    {
        this.replication = replication;
        observationPeriod = new ObservationPeriod(replication, time);
        replication.BufferedHeartbeats.Received += RecordReports;
    }

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var isCheckDue = observationPeriod.TryBeginCheck(CheckInterval);
        if (!isCheckDue)
        {
            return null;
        }

        ForgetObservationsOfEarlierPeriod();
        var state = replication.Current;
        if (state.Freeze is not null)
        {
            return null;
        }

        var observedMs = observationPeriod.NowUnixMs - observationStartUnixMs;
        if (observedMs < WarmUpMs)
        {
            return null;
        }

        currentWorkerGroup = (currentWorkerGroup + 1) % WorkerGroupCount;
        var isNewRound = currentWorkerGroup == 0;
        if (isNewRound)
        {
            detector.ForgetUnassignedReplicas(state);
        }

        var changes = ObserveCurrentGroup(state);
        return changes.IsEmpty ? null : new MarkHungReplicas(changes);
    }

    // A shard's leader reports its members regularly. An overdue report tells the detector that the leader may be hung.
    private void RecordReports(RecordHeartbeat heartbeat)
    {
        if (heartbeat.Memberships.IsDefault)
        {
            return;
        }

        foreach (var report in heartbeat.Memberships)
        {
            detector.RecordMembershipReport(heartbeat.WorkerId, report.ShardId, replication.NowUnixMs);
        }
    }

    // A new observation period means that this node may have missed heartbeats, so its observations start over.
    private void ForgetObservationsOfEarlierPeriod()
    {
        if (observationStartUnixMs != observationPeriod.SinceUnixMs)
        {
            observationStartUnixMs = observationPeriod.SinceUnixMs;
            detector.Restart(observationStartUnixMs);
        }
    }

    // Returns an entry for each worker whose hung replicas differ from those that the state records.
    private ImmutableArray<HungReplicas> ObserveCurrentGroup(PlacementSnapshot state)
    {
        var changes = ImmutableArray.CreateBuilder<HungReplicas>();
        foreach (var worker in state.Workers.Values)
        {
            if (worker.Id % WorkerGroupCount != currentWorkerGroup)
            {
                continue;
            }

            if (!worker.Healthy || worker.IsSearchOnly)
            {
                continue;
            }

            var hungShardIds = detector.ObserveReplicas(state, worker, observationPeriod.NowUnixMs);
            if (!hungShardIds.SequenceEqual(worker.GetHungShardIds()))
            {
                changes.Add(new HungReplicas(worker.Id, [.. hungShardIds]));
            }
        }

        return changes.ToImmutable();
    }
}
