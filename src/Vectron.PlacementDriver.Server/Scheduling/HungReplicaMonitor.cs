using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: finds replicas that do not serve although their workers send heartbeats. A shard's leader is hung if
/// it stops sending the member list that is due every 15 s. A follower is hung if it makes no progress while other
/// replicas do.
/// </summary>
/// <remarks>Observations are kept in memory. A command is proposed only when the result changes.</remarks>
internal sealed class HungReplicaMonitor : IScheduledTask
{
    // Allows for two missed reports. The first report may be late if the leader is new or is changing its group's
    // members.
    private const long OverdueMs = 30_000;
    private const long StallMs = 60_000;

    // A replica's applied index may be recorded a minute late if nothing else about its worker changes.
    private const long IndexStallMs = 150_000;

    // Each worker is checked twice a minute, which keeps the cost low even with a million shards.
    private const ulong Slices = 30;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly IReplicationHost replication;
    private readonly ObservationPeriod observationPeriod;
    private readonly ReportTimes reports = new();
    private readonly Dictionary<(ulong Worker, ulong Shard), (long Mark, long SinceUnixMs)> suspects = [];
    private long startUnixMs;
    private ulong slice;

    public HungReplicaMonitor(IReplicationHost replication, TimeProvider time)
    {
        this.replication = replication;
        observationPeriod = new ObservationPeriod(replication, time);
        replication.ObserveProposals(RecordReports);
    }

    /// <inheritdoc/>
    public Command? Next()
    {
        if (!observationPeriod.TryCheck(Period))
        {
            return null;
        }

        if (startUnixMs != observationPeriod.SinceUnixMs)
        {
            startUnixMs = observationPeriod.SinceUnixMs;
            reports.Restart(startUnixMs);
            suspects.Clear();
        }

        var state = replication.Current;
        if (state.FeatureLevel < FeatureLevels.HungReplicas || state.Freeze is not null || observationPeriod.NowUnixMs - startUnixMs < StallMs)
        {
            return null;
        }

        slice = (slice + 1) % Slices;
        if (slice == 0)
        {
            ForgetReplicasThatLeft(state);
        }

        var findings = ImmutableArray.CreateBuilder<HungReplicas>();
        foreach (var worker in state.Workers.Values)
        {
            if (worker.Id % Slices == slice && worker is { Healthy: true, IsSearchOnly: false })
            {
                var hung = ImmutableArray.CreateRange(worker.Shards.Where(id => IsHung(state, worker, id)));
                if (!hung.AsSpan().SequenceEqual([.. worker.HungShards ?? []]))
                {
                    findings.Add(new HungReplicas(worker.Id, hung));
                }
            }
        }

        return findings.Count == 0 ? null : new MarkHungReplicas(findings.ToImmutable());
    }

    private void RecordReports(Command command)
    {
        if (command is RecordHeartbeat { Memberships: { IsDefaultOrEmpty: false } memberships } heartbeat)
        {
            foreach (var report in memberships)
            {
                reports.Record(heartbeat.WorkerId, report.ShardId, replication.NowUnixMs);
            }
        }
    }

    private bool IsHung(PlacementSnapshot state, Worker worker, ulong shardId)
    {
        if (state.Shards[shardId] is not { Retiring: false, Bootstrapped: true } shard)
        {
            return false;
        }

        var isAlreadyHung = worker.HungShards?.Contains(shardId) == true;
        var stallMs = StallMs;
        long? progressMark;
        if (shard.LeaderId != worker.Id)
        {
            progressMark = (long?)ReplicaLag.Find(state, shard, worker);
            stallMs = IndexStallMs;
        }
        else
        {
            // Some worker programs never report members, so check only workers that have sent such a report.
            var last = Math.Max(reports.Find(shardId), worker.RegisteredUnixMs);
            progressMark = observationPeriod.NowUnixMs - last >= OverdueMs && (isAlreadyHung || reports.IsReporter(worker.Id)) ? last : null;
        }

        // A replica stays marked as hung until it makes progress, even if an earlier driver leader marked it.
        return IsStalled((worker.Id, shardId), progressMark, stallMs) || (isAlreadyHung && progressMark is not null);
    }

    private bool IsStalled((ulong Worker, ulong Shard) key, long? progressMark, long stallMs)
    {
        if (progressMark is not { } last)
        {
            suspects.Remove(key);
            return false;
        }

        if (!suspects.TryGetValue(key, out var suspect) || suspect.Mark != last)
        {
            suspects[key] = (last, observationPeriod.NowUnixMs);
            return false;
        }

        return observationPeriod.NowUnixMs - suspect.SinceUnixMs >= stallMs;
    }

    private void ForgetReplicasThatLeft(PlacementSnapshot state)
    {
        foreach (var (worker, shard) in suspects.Keys.Where(key => state.Workers.GetValueOrDefault(key.Worker)?.Shards.Contains(key.Shard) != true).ToArray())
        {
            suspects.Remove((worker, shard));
        }
    }
}
