using System.Collections.Immutable;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Does what a gateway does: gets a vector from the workers, with the routes' epochs and a lease. It never searches,
/// because a search can crash a worker. A read counts as failed only if it fails again with fresh routes.
/// </summary>
/// <param name="readPicture">Reads the state from the driver.</param>
/// <param name="timeout">The time limit of one read.</param>
/// <param name="time">The clock.</param>
internal sealed class WorkerProbe(
    Func<WatchRequest, CancellationToken, Task<ClusterPicture>> readPicture, TimeSpan timeout, TimeProvider time)
{
    /// <summary>A worker that hangs is asked twice, with a wait in between.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How far a gateway's lease reaches beyond its own time.</summary>
    public static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(20);

    private const int MaxRepeats = 5;

    // Workers learn epochs from the answers to their heartbeats, which they send every five seconds.
    private static readonly TimeSpan HeartbeatWait = TimeSpan.FromSeconds(6);

    private readonly ReadSender sender = new(timeout, time);

    // A worker's maintenance may begin or end during the probe.
    private readonly HashSet<ulong> maintenanceIds = [];

    // The workers in the routes that were read last.
    private ImmutableHashSet<ulong> routedIds = [];

    /// <summary>Asks the workers. Call it only once.</summary>
    public async Task<ProbeResult> RunAsync(CancellationToken cancellationToken)
    {
        var (allReads, workers, shardCount) = await ListReadsAsync(cancellationToken);
        var firstRoutedIds = routedIds;
        var reads = ProbeRead.Sample(allReads);
        var workerCount = reads.DistinctBy(read => read.Worker.WorkerId).Count();
        var failures = await sender.SendAllAsync(reads, ProbeRead.CountTimedReads(workerCount), cancellationToken);
        failures = await ConfirmAsync(failures, cancellationToken);
        failures = await MarkKnownOutagesAsync(failures, cancellationToken);

        var answeringIds = sender.Answered.Select(read => read.Worker.WorkerId).ToImmutableHashSet();
        var checkedIds = answeringIds.Union(failures.Select(failure => failure.Read.Worker.WorkerId));
        var holders = workers.Where(
            worker => worker.Replicas > worker.RetiringReplicas && worker.State != StatusWords.StateRetired);
        var readShardIds = GetShardsOfReplicas(sender.Answered);
        WorkerView[] uncheckedWorkers = [.. holders.ExceptBy(checkedIds, worker => worker.WorkerId)];
        var unconfirmed = sender.Failed.ExceptBy(failures.Select(each => each.Read.Key), each => each.Read.Key);
        return new ProbeResult(workerCount, Sort(failures))
        {
            AnsweringIds = answeringIds,
            Recovered = Sort(sender.Recovered),
            Unconfirmed = Sort(unconfirmed),
            DepartedIds = firstRoutedIds.Except(routedIds),
            SlowIds = ReadLatency.FindSlowWorkers(sender.Durations),
            Durations = sender.Durations,
            MaintenanceIds = [.. maintenanceIds],
            WasLeaseAccepted = readShardIds.Count > 0,
            UnreadShardCount = failures.Select(failure => failure.Read.Route.ShardId).Except(readShardIds).Count(),
            UnaskedShardCount = shardCount - GetShardsOfReplicas(allReads).Count,
            UncheckedIds = [.. uncheckedWorkers.Select(worker => worker.WorkerId)],
            MissingIds = await FindMissingIdsAsync(uncheckedWorkers, cancellationToken),
        };
    }

    private static ImmutableArray<ProbeFailure> Sort(IEnumerable<ProbeFailure> failures) =>
        [.. failures.OrderBy(failure => failure.Read.Key)];

    // Routes rightly leave out marked and unverified copies, and replicas of shards that start, move or retire.
    private static IEnumerable<ulong> GetIdsThatBelongInRoute(ShardView shard) =>
        shard is { LeaderId: not 0, Move: null, Retiring: false, Forming: false }
            ? shard.Replicas.Except(shard.MarkedWorkerIds).Except(shard.Health?.IncompleteWorkerIds ?? [])
            : [];

    private static HashSet<ulong> GetShardsOfReplicas(IEnumerable<ProbeRead> reads) =>
        [.. reads.Where(read => !read.Worker.SearchOnly).Select(read => read.Route.ShardId)];

    // A new epoch or an election makes a sound worker refuse reads for a moment, or leave them unanswered.
    private static bool MayPassSoon(ProbeFailure failure) => failure.Read.IsRouted
        && (failure.IsUnanswered || failure.Problem is ProbeProblem.RefusedEpoch or ProbeProblem.FailedRead);

    private async Task<(ProbeRead[] Reads, WorkerView[] Workers, int ShardCount)> ListReadsAsync(
        CancellationToken cancellationToken)
    {
        var routes = await readPicture(new WatchRequest { Kind = WatchKind.Routes }, cancellationToken);

        // Routes do not show maintenance. The filter keeps all workers, and spares reading all shards again.
        var anyCollection = routes.Collections.Keys.FirstOrDefault("");
        var picture = await readPicture(new WatchRequest { Collection = anyCollection }, cancellationToken);
        WorkerView[] workers = [.. picture.Workers.Values];
        maintenanceIds.UnionWith(workers.Where(worker => worker.InMaintenance).Select(worker => worker.WorkerId));
        ProbeRead[] reads = [.. ProbeRead.ListAll(routes, picture.Workers)];
        routedIds = [.. reads.Where(read => read.IsRouted).Select(read => read.Worker.WorkerId)];
        return (reads, workers, routes.Shards.Count);
    }

    private async Task<ImmutableHashSet<ulong>> FindMissingIdsAsync(
        WorkerView[] uncheckedWorkers, CancellationToken cancellationToken)
    {
        var ids = uncheckedWorkers.Where(worker => !worker.Draining)
            .Select(worker => worker.WorkerId)
            .Except(maintenanceIds)
            .ToImmutableHashSet();
        if (ids.IsEmpty)
        {
            return ids;
        }

        var picture = await readPicture(new WatchRequest { ShardHealth = true }, cancellationToken);
        return ids.Intersect(picture.Shards.Values.SelectMany(GetIdsThatBelongInRoute));
    }

    private async Task<ProbeFailure[]> ConfirmAsync(ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        for (var repeat = 0; repeat < MaxRepeats && failures.Length > 0; repeat++)
        {
            // One wait outlasts an election, but any repeat may meet a new epoch.
            if (failures.Any(failure => MayPassSoon(failure) && (repeat == 0 || !failure.IsUnanswered)))
            {
                await Task.Delay(HeartbeatWait, time, cancellationToken);
            }

            var timeoutsBefore = failures.Count(failure => failure.HasTimedOut);
            failures = await RepeatAsync(failures, cancellationToken);

            // If some timeouts have gone away, the rest may be due to the load on this machine too.
            var timeouts = failures.Count(failure => failure.HasTimedOut);
            if (timeouts == 0 || timeouts >= timeoutsBefore)
            {
                break;
            }
        }

        return failures;
    }

    private async Task<ProbeFailure[]> RepeatAsync(ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        var earlier = failures.ToDictionary(failure => failure.Read.Key);
        var unansweredShardIds = failures.Where(failure => failure.IsUnanswered)
            .Select(failure => failure.Read.Route.ShardId)
            .ToHashSet();
        var (freshReads, _, _) = await ListReadsAsync(cancellationToken);

        // The other replicas of a shard show whether the worker or the whole shard does not answer.
        var witnesses = freshReads
            .Where(read => unansweredShardIds.Contains(read.Route.ShardId) && !read.Worker.SearchOnly)
            .ToArray();
        var repeats = freshReads.Where(read => earlier.ContainsKey(read.Key));
        var again = await sender.SendAllAsync(
            repeats.UnionBy(witnesses, read => read.Key), timedReadCount: 0, cancellationToken);
        var workingShardIds = witnesses.ExceptBy(again.Select(failure => failure.Read.Key), read => read.Key)
            .Select(read => read.Route.ShardId)
            .ToHashSet();
        return [.. again.Where(IsConfirmed).Select(MarkHang)];

        // A worker that has just started knows no epoch until its first heartbeat is answered, and one that has just
        // returned to the routes has had no time to learn it.
        bool IsConfirmed(ProbeFailure second) =>
            earlier.TryGetValue(second.Read.Key, out var first)
            && (second.Problem != ProbeProblem.RefusedEpoch || first.Problem == ProbeProblem.RefusedEpoch)
            && (!MayPassSoon(second) || first.Read.IsRouted);

        ProbeFailure MarkHang(ProbeFailure failure) =>
            failure.IsUnanswered && workingShardIds.Contains(failure.Read.Route.ShardId)
                ? failure with { Problem = ProbeProblem.Hang }
                : failure;
    }

    // No worker can read a shard that has no leader or no majority, so such a read says nothing about its worker.
    private async Task<ProbeFailure[]> MarkKnownOutagesAsync(
        ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        if (!failures.Any(MayNeedLeader))
        {
            return failures;
        }

        var picture = await readPicture(new WatchRequest { ShardHealth = true }, cancellationToken);
        var unreachableIds = failures.Where(failure => failure.IsUnreachable)
            .Select(failure => failure.Read.Worker.WorkerId)
            .ToHashSet();
        return Array.ConvertAll(
            failures, failure => failure with { IsKnownOutage = MayNeedLeader(failure) && IsOut(failure.Read.Route) });

        static bool MayNeedLeader(ProbeFailure failure) =>
            failure is { Problem: ProbeProblem.NoAnswer or ProbeProblem.FailedRead, Read.Worker.SearchOnly: false };

        // The probe sees stopped workers before the driver misses their heartbeats.
        bool IsOut(ShardView route) => picture.Shards.TryGetValue(route.ShardId, out var shard)
            && (IsReportedOut(shard) || !CanReachMajority(shard));

        static bool IsReportedOut(ShardView shard) =>
            shard.Health is { HasLeader: false } or { Status: StatusWords.ShardNoMajority or StatusWords.ShardNone };

        bool CanReachMajority(ShardView shard) =>
            shard.Replicas.Except(unreachableIds).Count() > shard.Replicas.Count / 2;
    }
}
