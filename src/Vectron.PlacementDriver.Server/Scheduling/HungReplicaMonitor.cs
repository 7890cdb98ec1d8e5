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
/// <remarks>Observations are kept in memory. A command is proposed only when a worker's hung replicas change.</remarks>
internal sealed class HungReplicaMonitor : IScheduledTask
{
    // Twice the 15 s interval between reports. A report may be late if the shard's leader is new or is changing the
    // shard's members.
    private const long ReportOverdueMs = 30_000;
    private const long LeaderStallMs = 60_000;

    // Followers get more time, because the driver may record a replica's applied index a minute late. That happens
    // when nothing else in the worker's heartbeats has changed.
    private const long FollowerStallMs = 150_000;

    // The workers are divided into 30 groups, and one group is checked per second. Each worker is therefore checked
    // only twice a minute, which keeps the cost low even with a million shards.
    private const ulong WorkerGroupCount = 30;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly IReplicationHost replication;
    private readonly ObservationPeriod observationPeriod;
    private readonly MembershipReportTimes reportTimes = new();

    // The replicas that may be hung, each with its progress marker (see IsHung) and the time when it was first seen.
    private readonly Dictionary<(ulong Worker, ulong Shard), (long ProgressMarker, long SinceUnixMs)> stalls = [];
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
        if (!observationPeriod.TryCheck(CheckInterval))
        {
            return null;
        }

        // A new observation period means that this node may have missed heartbeats, so its observations start over.
        if (observationStartUnixMs != observationPeriod.SinceUnixMs)
        {
            observationStartUnixMs = observationPeriod.SinceUnixMs;
            reportTimes.Restart(observationStartUnixMs);
            stalls.Clear();
        }

        var state = replication.Current;
        var hasObservedLongEnough = observationPeriod.NowUnixMs - observationStartUnixMs >= LeaderStallMs;
        if (state.FeatureLevel < FeatureLevels.HungReplicas || state.Freeze is not null || !hasObservedLongEnough)
        {
            return null;
        }

        currentWorkerGroup = (currentWorkerGroup + 1) % WorkerGroupCount;
        if (currentWorkerGroup == 0)
        {
            ForgetUnassignedReplicas(state);
        }

        var findings = ImmutableArray.CreateBuilder<HungReplicas>();
        foreach (var worker in state.Workers.Values)
        {
            if (worker.Id % WorkerGroupCount == currentWorkerGroup && worker is { Healthy: true, IsSearchOnly: false })
            {
                var hungShardIds = ImmutableArray.CreateRange(worker.Shards.Where(id => IsHung(state, worker, id)));
                if (!hungShardIds.AsSpan().SequenceEqual([.. worker.GetHungShardIds()]))
                {
                    findings.Add(new HungReplicas(worker.Id, hungShardIds));
                }
            }
        }

        return findings.Count == 0 ? null : new MarkHungReplicas(findings.ToImmutable());
    }

    private void RecordReports(RecordHeartbeat heartbeat)
    {
        if (!heartbeat.Memberships.IsDefault)
        {
            foreach (var report in heartbeat.Memberships)
            {
                reportTimes.Record(heartbeat.WorkerId, report.ShardId, replication.NowUnixMs);
            }
        }
    }

    private bool IsHung(PlacementSnapshot state, Worker worker, ulong shardId)
    {
        if (state.Shards[shardId] is not { Retiring: false, Bootstrapped: true } shard)
        {
            return false;
        }

        var isAlreadyHung = state.GetReplica(shard, worker).IsHung;
        var stallMs = LeaderStallMs;

        // A value that changes when the replica makes progress: a follower's applied index, or the time of a leader's
        // last report. It is null if there is no reason to suspect the replica.
        long? progressMarker;
        if (shard.LeaderId != worker.Id)
        {
            progressMarker = (long?)ReplicaLag.FindLaggingIndex(state, shard, worker);
            stallMs = FollowerStallMs;
        }
        else
        {
            progressMarker = FindLastReportIfOverdue(worker, shardId, isAlreadyHung);
        }

        if (IsStalled((worker.Id, shardId), progressMarker, stallMs))
        {
            return true;
        }

        // A replica stays marked as hung until it makes progress, even if an earlier driver leader marked it.
        return isAlreadyHung && progressMarker is not null;
    }

    private long? FindLastReportIfOverdue(Worker worker, ulong shardId, bool isAlreadyHung)
    {
        var lastReportUnixMs = Math.Max(reportTimes.GetLastReportUnixMs(shardId), worker.RegisteredUnixMs);
        if (observationPeriod.NowUnixMs - lastReportUnixMs < ReportOverdueMs)
        {
            return null;
        }

        // Some worker implementations never send membership reports, so check only workers that have sent one.
        var isReportExpected = isAlreadyHung || reportTimes.HasReported(worker.Id);
        return isReportExpected ? lastReportUnixMs : null;
    }

    // Records a replica's progress marker, and returns whether the marker has been the same for stallMs.
    private bool IsStalled((ulong Worker, ulong Shard) key, long? progressMarker, long stallMs)
    {
        if (progressMarker is not { } currentMarker)
        {
            stalls.Remove(key);
            return false;
        }

        if (!stalls.TryGetValue(key, out var stall) || stall.ProgressMarker != currentMarker)
        {
            stalls[key] = (currentMarker, observationPeriod.NowUnixMs);
            return false;
        }

        return observationPeriod.NowUnixMs - stall.SinceUnixMs >= stallMs;
    }

    private void ForgetUnassignedReplicas(PlacementSnapshot state)
    {
        foreach (var key in stalls.Keys.Where(key => !IsAssigned(state, key.Worker, key.Shard)).ToArray())
        {
            stalls.Remove(key);
        }
    }

    private static bool IsAssigned(PlacementSnapshot state, ulong workerId, ulong shardId) =>
        state.Workers.TryGetValue(workerId, out var worker) && worker.Shards.Contains(shardId);
}
