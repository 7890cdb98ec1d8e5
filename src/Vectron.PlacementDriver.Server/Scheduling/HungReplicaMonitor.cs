using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Finds hung replicas: replicas that have stopped working even though their workers still send heartbeats. A shard's
/// leader is hung if it stops sending its membership report, which is due every 15 s. A shard's follower is hung if it
/// makes no progress while other replicas do. This task runs only on the driver's leader.
/// </summary>
/// <remarks>
/// A replica's <em>stall</em> begins when a check finds that it is a leader with an overdue report, or a follower far
/// behind. Any progress ends or restarts the stall. If the stall lasts too long, the replica is hung. Stalls are kept
/// in memory, and a command is proposed only when a worker's hung replicas change.
/// </remarks>
internal sealed class HungReplicaMonitor : IScheduledTask
{
    // Twice the 15 s interval between reports. A report may be late if the shard's leader is new or is changing the
    // shard's members.
    private const long ReportOverdueMs = 30_000;

    // How long a leader's stall may last. This time comes on top of ReportOverdueMs.
    private const long LeaderStallMs = 60_000;

    // Followers get more time, because the driver may record a replica's applied index a minute late. That happens
    // when nothing else in the worker's heartbeats has changed.
    private const long FollowerStallMs = 150_000;

    // The workers are divided into 30 groups, and one group is checked per second. Each worker is therefore checked
    // only twice a minute, which keeps the cost low even with a million shards.
    private const ulong WorkerGroupCount = 30;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly IReplicationHost replication;

    // The time during which this leader has been able to receive heartbeats without interruption.
    private readonly ObservationPeriod observationPeriod;
    private readonly MembershipReportTimes reportTimes = new();

    // The replicas that are in a stall.
    private readonly Dictionary<ReplicaKey, Stall> stalls = [];

    // The start of the observation period to which reportTimes and stalls belong.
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
        if (state.FeatureLevel < FeatureLevels.HungReplicas || state.Freeze is not null)
        {
            return null;
        }

        var observedMs = observationPeriod.NowUnixMs - observationStartUnixMs;
        if (observedMs < LeaderStallMs)
        {
            return null;
        }

        currentWorkerGroup = (currentWorkerGroup + 1) % WorkerGroupCount;
        var isNewRound = currentWorkerGroup == 0;
        if (isNewRound)
        {
            ForgetUnassignedReplicas(state);
        }

        var changes = ObserveCurrentGroup(state);
        return changes.IsEmpty ? null : new MarkHungReplicas(changes);
    }

    private void RecordReports(RecordHeartbeat heartbeat)
    {
        if (heartbeat.Memberships.IsDefault)
        {
            return;
        }

        foreach (var report in heartbeat.Memberships)
        {
            reportTimes.Record(heartbeat.WorkerId, report.ShardId, replication.NowUnixMs);
        }
    }

    // A new observation period means that this node may have missed heartbeats, so its observations start over.
    private void ForgetObservationsOfEarlierPeriod()
    {
        if (observationStartUnixMs != observationPeriod.SinceUnixMs)
        {
            observationStartUnixMs = observationPeriod.SinceUnixMs;
            reportTimes.Restart(observationStartUnixMs);
            stalls.Clear();
        }
    }

    private void ForgetUnassignedReplicas(PlacementSnapshot state)
    {
        var unassigned = stalls.Keys.Where(replica => !IsAssigned(state, replica)).ToArray();
        foreach (var replica in unassigned)
        {
            stalls.Remove(replica);
        }
    }

    private static bool IsAssigned(PlacementSnapshot state, ReplicaKey replica) =>
        state.Workers.TryGetValue(replica.WorkerId, out var worker) && worker.Shards.Contains(replica.ShardId);

    // Returns an entry for each worker whose hung replicas differ from those that are marked in the state.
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

            var hungShardIds = ObserveReplicas(state, worker);
            if (!hungShardIds.SequenceEqual(worker.GetHungShardIds()))
            {
                changes.Add(new HungReplicas(worker.Id, [.. hungShardIds]));
            }
        }

        return changes.ToImmutable();
    }

    // Updates the stalls of a worker's replicas, and returns the shard ids of the hung replicas.
    private List<ulong> ObserveReplicas(PlacementSnapshot state, Worker worker)
    {
        var hungShardIds = new List<ulong>();
        foreach (var shardId in worker.Shards)
        {
            var shard = state.Shards[shardId];
            if (shard.Retiring || !shard.Bootstrapped)
            {
                continue;
            }

            var replica = new ReplicaKey(worker.Id, shardId);
            var isMarkedHung = state.GetReplica(shard, worker).IsHung;
            var isShardLeader = shard.LeaderId == worker.Id;

            // A leader shows progress by the time of its last report, and a follower by its applied index.
            var lastProgress = isShardLeader
                ? FindLastReportTimeIfOverdue(worker, shardId, isMarkedHung)
                : (long?)ReplicaLag.FindLaggingIndex(state, shard, worker);
            if (lastProgress is null)
            {
                // The replica is neither an overdue leader nor a lagging follower.
                stalls.Remove(replica);
                continue;
            }

            var stall = StartOrContinueStall(replica, lastProgress.Value);
            var stalledMs = observationPeriod.NowUnixMs - stall.SinceUnixMs;
            var limitMs = isShardLeader ? LeaderStallMs : FollowerStallMs;

            // A marked replica stays hung while it is overdue or lagging, even if an earlier driver leader marked it.
            if (stalledMs >= limitMs || isMarkedHung)
            {
                hungShardIds.Add(shardId);
            }
        }

        return hungShardIds;
    }

    private long? FindLastReportTimeIfOverdue(Worker worker, ulong shardId, bool isMarkedHung)
    {
        // A worker's registration restarts the wait for its reports.
        var lastReportUnixMs = Math.Max(reportTimes.GetLastReportUnixMs(shardId), worker.RegisteredUnixMs);
        if (observationPeriod.NowUnixMs - lastReportUnixMs < ReportOverdueMs)
        {
            return null;
        }

        // Some worker implementations never send membership reports, so a missing report alone proves nothing.
        var isReportExpected = isMarkedHung || reportTimes.HasReported(worker.Id);
        return isReportExpected ? lastReportUnixMs : null;
    }

    private Stall StartOrContinueStall(ReplicaKey replica, long lastProgress)
    {
        if (stalls.TryGetValue(replica, out var knownStall) && knownStall.LastProgress == lastProgress)
        {
            return knownStall;
        }

        var newStall = new Stall(lastProgress, SinceUnixMs: observationPeriod.NowUnixMs);
        stalls[replica] = newStall;
        return newStall;
    }

    private readonly record struct ReplicaKey(ulong WorkerId, ulong ShardId);

    // LastProgress is a time or a log index, so it is only compared for equality.
    private readonly record struct Stall(long LastProgress, long SinceUnixMs);
}
