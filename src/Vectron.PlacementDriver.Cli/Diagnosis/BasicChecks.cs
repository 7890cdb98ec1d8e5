using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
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

    // Appended to advice that leads to new replicas.
    private const string EmptyReplicasNote =
        ". Without full_snapshots, new replicas start empty: see docs/vectron-workers.md";

    /// <summary>Runs the checks.</summary>
    public static IEnumerable<HealthFinding> Run(
        ClusterPicture picture, GetSchedulingResponse scheduling, ClusterCounts counts)
    {
        // These nodes report no health, so derive the Health of each worker and shard first.
        DerivedHealth.Fill(picture);
        var isFrozen = scheduling.Freeze is not null;
        var results = CheckScheduling(scheduling, counts)
            .Concat(CheckShards(picture))
            .Concat(picture.Workers.Values.SelectMany(worker => CheckWorker(worker, isFrozen)))
            .Concat(CheckWorkerCount(picture));

        // OfCheck gives the findings the name of their check, and shortens a long list.
        var findingsByCheck = results.GroupBy(result => result.Check, result => result.Finding);
        return findingsByCheck.SelectMany(findings => Findings.OfCheck(findings.Key, findings));
    }

    private static IEnumerable<(CheckDefinition Check, HealthFinding Finding)> CheckScheduling(
        GetSchedulingResponse scheduling, ClusterCounts counts)
    {
        if (scheduling.Freeze is { } freeze)
        {
            yield return (Checks.Frozen, Findings.Error(
                $"the cluster is frozen, and nothing is placed, moved or removed: {freeze.Reason}",
                "run " + ShellCommand.Of("scheduling") + " for details"));
        }

        if (scheduling.WorkersWithTooLongLists.Count > 0)
        {
            var workerIds = string.Join(", ", scheduling.WorkersWithTooLongLists);
            yield return (Checks.ListTooLong, Findings.Error(
                $"these workers get no assignment list, because it is larger than 4 MiB: {workerIds}",
                "delete collections, or add workers" + EmptyReplicasNote));
        }

        if (scheduling.DoubtfulCopies.Length > 0)
        {
            var finding = Findings.Warning(
                problem: scheduling.DoubtfulCopies, advice: "use workers that announce the capability full_snapshots");

            // Every error makes the cluster degraded. A warning does so only if Degrades is set.
            finding.Degrades = counts.DoubtfulShards > 0;
            yield return (Checks.Copies, finding);
        }

        foreach (var pause in SchedulingReport.Of(scheduling).Pauses)
        {
            var advice = "when the reason no longer applies, run " + ShellCommand.Of("scheduling resume", pause.Kind);
            yield return (Checks.Paused, Findings.Warning(pause.Describe(), advice));
        }
    }

    private static IEnumerable<(CheckDefinition Check, HealthFinding Finding)> CheckShards(ClusterPicture picture)
    {
        ShardCheck[] checks =
        [
            new(Checks.ShardsNoMajority, IsError: true, "without a live majority", LacksMajority),
            new(Checks.ShardsLeaderless, IsError: true, "without a serving leader", shard => !shard.Health.HasLeader),
            new(Checks.ShardsAtRisk, IsError: true, "that lose their majority if one more worker fails",
                HasBareMajority),
            new(Checks.ShardsUnderReplicated, IsError: false, "with too few replicas", IsUnderReplicated),
        ];
        var servingShards = picture.Shards.Values.Where(shard => !shard.Retiring && !shard.Forming);
        foreach (var check in checks)
        {
            var shards = servingShards.Where(check.IsViolated).ToArray();
            if (shards.Length > 0)
            {
                var finding = Findings.Create(
                    check.IsError,
                    $"shards {check.Problem}: {shards.Length}",
                    "bring the missing workers back; see " + ShellCommand.Of("shards --problems"));
                finding.Degrades = true;
                finding.Count = shards.Length;
                finding.ShardIds.AddRange(shards.Take(MaxShardIds).Select(shard => shard.ShardId));
                finding.Summary.RelatedWorkerIds.AddRange(FindMissingWorkerIds(picture, shards));
                yield return (check.Definition, finding);
            }
        }
    }

    private static IEnumerable<ulong> FindMissingWorkerIds(ClusterPicture picture, ShardView[] shards) => shards
        .SelectMany(shard => shard.Replicas)
        .Distinct()
        .Where(id => picture.Workers.GetValueOrDefault(id) is not { Health: StatusWords.WorkerUp });

    private static bool LacksMajority(ShardView shard) =>
        shard.Health.CountedReplicas < DerivedHealth.GetMajority(shard);

    private static bool HasBareMajority(ShardView shard) =>
        shard.Replicas.Count > 1 && shard.Health.CountedReplicas == DerivedHealth.GetMajority(shard);

    private static bool IsUnderReplicated(ShardView shard) => shard.Health.UnderReplicated;

    private static IEnumerable<(CheckDefinition Check, HealthFinding Finding)> CheckWorker(
        WorkerView worker, bool isFrozen)
    {
        var subject = $"worker {worker.WorkerId} at {worker.GrpcAddress}";
        var results = CheckWorkerLiveness(worker, subject).Concat(CheckWorkerData(worker, subject, isFrozen));
        foreach (var (check, finding) in results)
        {
            if (worker.Health != StatusWords.WorkerUp)
            {
                finding.Degrades = true;
            }

            finding.WorkerIds.Add(worker.WorkerId);
            yield return (check, finding);
        }
    }

    private static IEnumerable<(CheckDefinition Check, HealthFinding Finding)> CheckWorkerLiveness(
        WorkerView worker, string subject)
    {
        if (worker.Health is StatusWords.WorkerSilent or StatusWords.WorkerDown)
        {
            yield return (Checks.WorkerDown, Findings.Create(
                isError: worker.Replicas > 0,
                $"{subject} is {worker.Health}",
                "if it runs, check its connection to the driver. Otherwise start it again; "
                + "if its disk is lost, run " + ShellCommand.Of("worker disk-lost", worker.WorkerId)
                + EmptyReplicasNote));
        }

        if (worker.Health == StatusWords.WorkerRetired)
        {
            yield return (Checks.WorkerRetired, Findings.Warning(
                $"{subject} is retired, and its replicas are not replaced yet", "see " + ShellCommand.Of("moves")));
        }

        if (worker.Health == StatusWords.WorkerJoining)
        {
            yield return (Checks.WorkerJoining, Findings.Warning(
                $"{subject} has registered, but sent no heartbeat since", "see its log"));
        }
    }

    private static IEnumerable<(CheckDefinition Check, HealthFinding Finding)> CheckWorkerData(
        WorkerView worker, string subject, bool isFrozen)
    {
        var runsStrangeShard = worker.StrangeShardId != 0;
        if (worker.ShowsLaterState)
        {
            var nextStep = isFrozen
                ? "see " + ShellCommand.Of("scheduling")
                : "run " + ShellCommand.Of("freeze declare");
            yield return (Checks.WorkerLater, Findings.Error(
                $"{subject} reports a newer state than the driver has, so it gets empty lists",
                "mount the right data directory; if the driver was put back to an old state, " + nextStep));
        }
        else if (runsStrangeShard)
        {
            yield return (Checks.WorkerDisk, Findings.Error(
                $"{subject} runs shard {worker.StrangeShardId}, which was never assigned to it",
                "mount the right data directory"));
        }

        if (worker.HungShards.Count > 0)
        {
            yield return (Checks.WorkerHung, Findings.Error(
                $"{subject} does not serve {worker.HungShards.Count} of its shards",
                HangAdvice.WithHeartbeats(ProbeAdvice.IsUnchanged(worker))));
        }

        if (worker.Load.DiskMilliPercent > FullDiskMilliPercent)
        {
            yield return (Checks.WorkerDiskFull, Findings.Warning(
                $"{subject} has used {worker.Load.DiskMilliPercent / 1000}% of its disk",
                "add workers and rebalance, or give it a larger disk" + EmptyReplicasNote));
        }

        if (worker is { Serving: true, Draining: true, Replicas: 0 })
        {
            yield return (Checks.WorkerDrained, Findings.Warning(
                $"{subject} is drained",
                "stop it, and run " + ShellCommand.Of("worker remove", worker.WorkerId) + ". "
                + DeletedDiskAdvice.For($"{worker.WorkerId}")));
        }
    }

    private static IEnumerable<(CheckDefinition Check, HealthFinding Finding)> CheckWorkerCount(ClusterPicture picture)
    {
        var workerCount = picture.Workers.Values.Count(worker => worker is { SearchOnly: false, Healthy: true });
        var highestUsedFactor = picture.Collections.Values
            .Select(collection => collection.ReplicationFactor)
            .DefaultIfEmpty(0)
            .Max();
        var factorForNewCollections = picture.Settings.GetValueOrDefault("replication_factor");
        var factor = Math.Max(highestUsedFactor, factorForNewCollections);
        if (workerCount < factor)
        {
            yield return (Checks.ReplicationFactor, Findings.Error(
                $"the replication factor is {factor}, but the number of healthy workers that can hold replicas is {workerCount}",
                "start more workers, or lower replication_factor for new collections" + EmptyReplicasNote));
        }

        if (highestUsedFactor > 1 && workerCount == highestUsedFactor)
        {
            yield return (Checks.Room, Findings.Warning(
                "after the next failure, no worker is left to take the missing replicas",
                "run at least one worker more than replicas" + EmptyReplicasNote));
        }
    }

    private sealed record ShardCheck(
        CheckDefinition Definition, bool IsError, string Problem, Func<ShardView, bool> IsViolated);
}
