using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>
/// Checks workers and shards if the driver runs one of its first two releases, whose nodes have no health checkers. The
/// findings have the same names and severities as in the command line of those releases. New checks belong in the
/// server.
/// </summary>
internal static class BasicChecks
{
    private const int FullDiskMilliPercent = 85_000;
    private const int MaxShardIds = 100;
    private const string Caveat = ". Without full_snapshots, new replicas start empty: see docs/vectron-workers.md";

    /// <summary>Runs the checks.</summary>
    public static IEnumerable<HealthFinding> Run(ClusterPicture picture, GetSchedulingResponse scheduling, ClusterCounts counts)
    {
        BasicHealth.Fill(picture);
        return CheckScheduling(scheduling, counts).Concat(CheckShards(picture))
            .Concat(picture.Workers.Values.SelectMany(worker => CheckWorker(worker, scheduling.Freeze is not null)))
            .Concat(CheckWorkerCount(picture))
            .GroupBy(found => found.Check, found => found.Finding)
            .SelectMany(findings => Findings.OfCheck(findings.Key, findings));
    }

    private static IEnumerable<(string Check, HealthFinding Finding)> CheckScheduling(GetSchedulingResponse scheduling, ClusterCounts counts)
    {
        if (scheduling.Freeze is { } freeze)
        {
            yield return ("frozen", Findings.Error(
                $"the cluster is frozen, and nothing is placed, moved or removed: {freeze.Reason}", "run 'vectron-pd scheduling' for details"));
        }

        if (scheduling.WorkersWithTooLongLists.Count > 0)
        {
            yield return ("list-too-long", Findings.Error(
                $"these workers get no assignment list, because it is larger than 4 MiB: {string.Join(", ", scheduling.WorkersWithTooLongLists)}",
                "delete collections, or add workers" + Caveat));
        }

        if (scheduling.DoubtfulCopies.Length > 0)
        {
            var finding = Findings.Warning(scheduling.DoubtfulCopies, "use workers that announce the capability full_snapshots");
            finding.Degrades = counts.DoubtfulShards > 0;
            yield return ("copies", finding);
        }

        foreach (var pause in SchedulingReport.Of(scheduling).Pauses)
        {
            yield return ("paused", Findings.Warning(pause.Describe(), $"when the reason no longer applies, run 'vectron-pd scheduling resume {pause.Kind}'"));
        }
    }

    private static IEnumerable<(string Check, HealthFinding Finding)> CheckShards(ClusterPicture picture)
    {
        (string Check, bool IsError, string Problem, Func<ShardView, bool> IsViolated)[] checks =
        [
            ("shards-no-majority", true, "without a live majority", shard => shard.Health.CountedReplicas < BasicHealth.GetMajority(shard)),
            ("shards-leaderless", true, "without a serving leader", shard => !shard.Health.HasLeader),
            ("shards-at-risk", true, "that lose their majority if one more worker fails",
                shard => shard.Replicas.Count > 1 && shard.Health.CountedReplicas == BasicHealth.GetMajority(shard)),
            ("shards-under-replicated", false, "with too few replicas", shard => shard.Health.UnderReplicated),
        ];
        foreach (var (check, isError, problem, isViolated) in checks)
        {
            var shards = picture.Shards.Values
                .Where(shard => !shard.Retiring && !shard.Forming && isViolated(shard))
                .ToArray();
            if (shards.Length > 0)
            {
                var finding = Findings.Create(isError, $"shards {problem}: {shards.Length}", "bring the missing workers back; see 'vectron-pd shards --problems'");
                (finding.Degrades, finding.Count) = (true, shards.Length);
                finding.ShardIds.AddRange(shards.Take(MaxShardIds).Select(shard => shard.ShardId));
                yield return (check, finding);
            }
        }
    }

    private static IEnumerable<(string Check, HealthFinding Finding)> CheckWorker(WorkerView worker, bool isFrozen)
    {
        (string Check, bool IsViolated, bool IsError, string Problem, string Advice)[] checks =
        [
            ("worker-down", worker.Health is "silent" or "down", worker.Replicas > 0, $"is {worker.Health}",
                $"start it again; if its disk is lost, run 'vectron-pd worker disk-lost {worker.WorkerId}'{Caveat}"),
            ("worker-retired", worker.Health == "retired", false, "is retired, and its replicas are not replaced yet", "see 'vectron-pd moves'"),
            ("worker-joining", worker.Health == "joining", false, "has registered, but sent no heartbeat since", "see its log"),
            ("worker-later", worker.ShowsLaterState, true, "reports a newer state than the driver has, so it gets empty lists",
                "mount the right data directory; if the driver was put back to an old state, "
                + (isFrozen ? "see 'vectron-pd scheduling'" : "run 'vectron-pd freeze declare'")),
            ("worker-disk", worker is { ShowsLaterState: false, StrangeShardId: not 0 }, true,
                $"runs shard {worker.StrangeShardId}, which was never assigned to it", "mount the right data directory"),
            ("worker-hung", worker.HungShards.Count > 0, true, $"does not serve {worker.HungShards.Count} of its shards", "see its log, and restart it"),
            ("worker-disk-full", worker.Load.DiskMilliPercent > FullDiskMilliPercent, false, $"has used {worker.Load.DiskMilliPercent / 1000}% of its disk",
                "add workers and rebalance, or give it a larger disk" + Caveat),
            ("worker-drained", worker is { Serving: true, Draining: true, Replicas: 0 }, false, "is drained",
                $"stop it, and run 'vectron-pd worker remove {worker.WorkerId}'"),
        ];
        foreach (var (check, _, isError, problem, advice) in checks.Where(check => check.IsViolated))
        {
            var finding = Findings.Create(isError, $"worker {worker.WorkerId} at {worker.GrpcAddress} {problem}", advice);
            finding.Degrades |= worker.Health != "up";
            finding.WorkerIds.Add(worker.WorkerId);
            yield return (check, finding);
        }
    }

    private static IEnumerable<(string Check, HealthFinding Finding)> CheckWorkerCount(ClusterPicture picture)
    {
        var workerCount = picture.Workers.Values.Count(worker => worker is { SearchOnly: false, Healthy: true });
        var usedFactor = picture.Collections.Values.Select(collection => collection.ReplicationFactor).DefaultIfEmpty().Max();
        var factor = Math.Max(usedFactor, picture.Settings.GetValueOrDefault("replication_factor"));
        if (workerCount < factor)
        {
            yield return ("replication-factor", Findings.Error(
                $"the replication factor is {factor}, but the number of healthy workers that can hold replicas is {workerCount}",
                "start more workers, or lower replication_factor for new collections" + Caveat));
        }

        if (usedFactor > 1 && workerCount == usedFactor)
        {
            yield return ("room", Findings.Warning(
                "after the next failure, no worker is left to take the missing replicas",
                "run at least one worker more than replicas" + Caveat));
        }
    }
}
