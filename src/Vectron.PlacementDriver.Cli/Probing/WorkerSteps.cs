using System.Collections.Immutable;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Judges the steps of a <see cref="CallPath"/> that concern workers. Planned work is no failure.</summary>
internal sealed class WorkerSteps(GetClusterStatusResponse status, ProbeResult probe)
{
    private static readonly PathStep Heartbeats = new("heartbeats", "the workers reach the driver");
    private static readonly PathStep Shards = new("shards", "the shards have leaders");

    /// <summary>The steps if the driver cannot say anything about its workers.</summary>
    public static PathStep[] Unchecked => [Heartbeats, Shards, ReadsStep.Unchecked];

    private ImmutableHashSet<ulong> SuspectIds => FindWorkers(Checks.WorkerSuspect).Except(probe.MaintenanceIds);

    private ImmutableHashSet<ulong> UnsteadyIds => FindWorkers(Checks.WorkerUnsteady).Except(probe.MaintenanceIds);

    private int SilentOrDownCount => CountWorkers(StatusWords.WorkerSilent, StatusWords.WorkerDown);

    // A new shard has no leader at first, which is no failure.
    private int StartingShardCount =>
        status.Health.Findings.FirstOrDefault(finding => finding.Is(Checks.ShardsStarting))?.Count ?? 0;

    /// <summary>Judges each step.</summary>
    public PathStep[] Check() => [CheckHeartbeats(), CheckShards(), ReadsStep.Of(probe, UnsteadyIds)];

    private PathStep CheckHeartbeats() =>
        Heartbeats.WithFailures(ListHeartbeatFailures()).WithDoubts([.. ListHeartbeatDoubts()]);

    private IEnumerable<string> ListHeartbeatFailures()
    {
        var total = status.Counts.Workers - CountWorkers(StatusWords.WorkerRetired);
        if (total == 0)
        {
            yield return "no worker has registered";
        }

        var workers = Plural.Of(total, "worker");
        var stoppedAsPlanned = FindWorkers(Checks.WorkerDown, Checks.WorkerJoining).Intersect(probe.MaintenanceIds);
        var silentCount = SilentOrDownCount + CountWorkers(StatusWords.WorkerJoining) - stoppedAsPlanned.Count;
        if (silentCount > 0)
        {
            yield return $"no heartbeats from {silentCount} of {workers}";
        }

        // Reloading a proxy makes its workers suspect until their next heartbeats, but they still answer reads.
        var suspectCount = SuspectIds.Except(probe.AnsweringIds).Count;
        if (suspectCount > 0)
        {
            yield return $"a closed connection or an overdue heartbeat at {suspectCount} of {workers}";
        }

        if (status.Health.NodeFindings.Any(finding => finding.Is(Checks.WorkerUnknown)))
        {
            yield return "an unknown worker is refused";
        }
    }

    private IEnumerable<string> ListHeartbeatDoubts()
    {
        (ImmutableHashSet<ulong> Ids, string Reason)[] doubts =
        [
            (probe.MaintenanceIds, "in maintenance"),
            (SuspectIds.Intersect(probe.AnsweringIds), "suspect, but reads are answered"),
            (UnsteadyIds, "restarting again and again"),
        ];
        return doubts.Where(doubt => !doubt.Ids.IsEmpty)
            .Select(doubt => $"{WorkerNames.Of(doubt.Ids)}: {doubt.Reason}");
    }

    private PathStep CheckShards()
    {
        string[] failures = [.. ListShardFailures()];
        if (FindWhyShardsAreUnclear(hasFailures: failures.Length > 0) is { } reason)
        {
            return Shards with { Details = [reason] };
        }

        var step = Shards.WithFailures(failures);
        return StartingShardCount == 0 ? step : step.Except(Plural.Of(StartingShardCount, "starting shard"));
    }

    private IEnumerable<string> ListShardFailures()
    {
        var leaderlessCount = status.Counts.LeaderlessShards - StartingShardCount;
        if (leaderlessCount > 0)
        {
            yield return $"no serving leader for {OfAllShards(leaderlessCount)}";
        }

        // The state may still name a leader, but none lasts without a majority.
        var lostCount = Count(status.Health.Shards, StatusWords.ShardNoMajority, StatusWords.ShardNone);
        if (lostCount > 0)
        {
            yield return $"no live majority for {OfAllShards(lostCount)}";
        }
    }

    private string? FindWhyShardsAreUnclear(bool hasFailures)
    {
        if (status.Counts.Shards == StartingShardCount)
        {
            return StartingShardCount == 0 ? "there are no shards" : "all shards are starting";
        }

        // The state learns of leaders from heartbeats, so it can be blind to workers that are cut off, or late.
        if (hasFailures)
        {
            var doSilentWorkersRun = SilentOrDownCount > 0 && probe.HaveAllAnswered;
            return doSilentWorkersRun ? "the silent workers' reports are missing" : null;
        }

        if (probe.UnreadShardCount > 0)
        {
            return $"no read of {OfAllShards(probe.UnreadShardCount)} succeeded";
        }

        var unaskedCount = probe.UnaskedShardCount - StartingShardCount;
        return unaskedCount > 0 ? $"no replica of {OfAllShards(unaskedCount)} could be asked" : null;
    }

    private string OfAllShards(long count) => $"{count} of {Plural.Of(status.Counts.Shards, "shard")}";

    private ImmutableHashSet<ulong> FindWorkers(params CheckDefinition[] checks) =>
        [.. status.Health.Findings.Where(finding => checks.Any(finding.Is)).SelectMany(Findings.GetAllWorkerIds)];

    private int CountWorkers(params string[] statuses) => Count(status.Health.Workers, statuses);

    private static int Count(IEnumerable<HealthCount> counts, params string[] statuses) =>
        counts.Where(entry => statuses.Contains(entry.Status)).Sum(entry => entry.Count);
}
