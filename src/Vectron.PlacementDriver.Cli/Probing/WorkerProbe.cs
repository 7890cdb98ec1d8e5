using System.Collections.Concurrent;
using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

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
    /// <summary>A worker that hangs is asked twice, so it takes twice as long to find.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How far a gateway's lease reaches beyond its own time.</summary>
    public static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(20);

    private const int MaxConnections = 1_000;
    private const int MaxRepeats = 5;

    // Workers learn epochs from the answers to their heartbeats, which they send every five seconds.
    private static readonly TimeSpan HeartbeatWait = TimeSpan.FromSeconds(6);

    private readonly string missingVectorId = $"vectron-pd-probe-{Guid.NewGuid():N}";

    // The reads that got the answer of a working worker, in any round.
    private readonly ConcurrentBag<ProbeRead> answered = [];

    /// <summary>Asks the workers. Call it only once.</summary>
    public async Task<ProbeResult> RunAsync(CancellationToken cancellationToken)
    {
        var (allReads, workers) = await ListReadsAsync(cancellationToken);
        var reads = ProbeRead.Sample(allReads);
        var failures = await SendAllAsync(reads, cancellationToken);
        for (var repeat = 0; repeat < MaxRepeats && failures.Length > 0; repeat++)
        {
            var timeoutsBefore = failures.Count(failure => failure.HasTimedOut);
            failures = await RepeatAsync(failures, cancellationToken);

            // If some timeouts have gone away, the rest may be due to the load on this machine too.
            var timeouts = failures.Count(failure => failure.HasTimedOut);
            if (timeouts == 0 || timeouts >= timeoutsBefore)
            {
                break;
            }
        }

        failures = await MarkKnownOutagesAsync(failures, cancellationToken);
        var answeringIds = answered.Select(read => read.Worker.WorkerId).ToImmutableHashSet();
        var checkedIds = answeringIds.Union(failures.Select(failure => failure.Read.Worker.WorkerId));
        var holders = workers.Where(worker => worker.Replicas > worker.RetiringReplicas && worker.State != "retired");
        var readShardIds = answered.Where(read => !read.Worker.SearchOnly).Select(read => read.Route.ShardId);
        return new ProbeResult(
            reads.DistinctBy(read => read.Worker.WorkerId).Count(), [.. failures.OrderBy(failure => failure.Read.Key)])
        {
            AnsweringIds = answeringIds,
            WasLeaseAccepted = answered.Any(read => !read.Worker.SearchOnly),
            UnreadShardCount = failures.Select(failure => failure.Read.Route.ShardId).Except(readShardIds).Count(),
            UncheckedIds = [.. holders.Select(worker => worker.WorkerId).Except(checkedIds)],
        };
    }

    private async Task<(ProbeRead[] Reads, WorkerView[] Workers)> ListReadsAsync(CancellationToken cancellationToken)
    {
        var routes = await readPicture(new WatchRequest { Kind = WatchKind.Routes }, cancellationToken);
        if (routes.Collections.Keys.FirstOrDefault() is not { } anyCollection)
        {
            return ([], []);
        }

        // Routes do not show maintenance. The filter keeps all workers, and spares reading all shards again.
        var picture = await readPicture(new WatchRequest { Collection = anyCollection }, cancellationToken);
        return ([.. ProbeRead.ListAll(routes, picture.Workers)], [.. picture.Workers.Values]);
    }

    private async Task<ProbeFailure[]> RepeatAsync(ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        // A new epoch or an election makes a sound worker refuse reads for a moment.
        if (failures.Any(MayPassSoon))
        {
            await Task.Delay(HeartbeatWait, time, cancellationToken);
        }

        var earlier = failures.ToDictionary(failure => failure.Read.Key);
        var unansweredShardIds = failures.Where(IsUnanswered).Select(failure => failure.Read.Route.ShardId).ToHashSet();
        var (freshReads, _) = await ListReadsAsync(cancellationToken);

        // The other replicas of a shard show whether the worker or the whole shard does not answer.
        var witnesses = freshReads
            .Where(read => unansweredShardIds.Contains(read.Route.ShardId) && !read.Worker.SearchOnly)
            .ToArray();
        var repeats = freshReads.Where(read => earlier.ContainsKey(read.Key));
        var again = await SendAllAsync(repeats.UnionBy(witnesses, read => read.Key), cancellationToken);
        var workingShardIds = witnesses.ExceptBy(again.Select(failure => failure.Read.Key), read => read.Key)
            .Select(read => read.Route.ShardId)
            .ToHashSet();
        return [.. again.Where(IsConfirmed).Select(MarkHang)];

        static bool MayPassSoon(ProbeFailure failure) =>
            failure is { Read.IsRouted: true, Problem: ProbeProblem.RefusedEpoch or ProbeProblem.FailedRead };

        static bool IsUnanswered(ProbeFailure failure) => failure.Problem is ProbeProblem.NoAnswer or ProbeProblem.Hang;

        // A worker that has just started knows no epoch until its first heartbeat is answered, and one that has just
        // returned to the routes has had no time to learn it.
        bool IsConfirmed(ProbeFailure second) =>
            earlier.TryGetValue(second.Read.Key, out var first)
            && (second.Problem != ProbeProblem.RefusedEpoch || first.Problem == ProbeProblem.RefusedEpoch)
            && (!MayPassSoon(second) || first.Read.IsRouted);

        ProbeFailure MarkHang(ProbeFailure failure) =>
            IsUnanswered(failure) && workingShardIds.Contains(failure.Read.Route.ShardId)
                ? failure with { Problem = ProbeProblem.Hang }
                : failure;
    }

    // No worker can read a shard that has no leader. The driver reports such a shard together with the cause.
    private async Task<ProbeFailure[]> MarkKnownOutagesAsync(
        ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        if (!failures.Any(MayNeedLeader))
        {
            return failures;
        }

        var picture = await readPicture(new WatchRequest { ShardHealth = true }, cancellationToken);
        return Array.ConvertAll(
            failures, failure => failure with { IsKnownOutage = MayNeedLeader(failure) && IsOut(failure.Read.Route) });

        static bool MayNeedLeader(ProbeFailure failure) =>
            failure is { Problem: ProbeProblem.NoAnswer or ProbeProblem.FailedRead, Read.Worker.SearchOnly: false };

        bool IsOut(ShardView route) => picture.Shards.GetValueOrDefault(route.ShardId)?.Health
            is { HasLeader: false } or { Status: "no majority" or "none" };
    }

    private async Task<ProbeFailure[]> SendAllAsync(IEnumerable<ProbeRead> reads, CancellationToken cancellationToken)
    {
        using var connections = new SemaphoreSlim(MaxConnections);
        List<Task<ProbeFailure?[]>> calls = [];
        foreach (var readsOfWorker in reads.GroupBy(read => read.Worker.WorkerId))
        {
            // Let the answers so far be handled first. Otherwise reads would time out in this process's own queue.
            await Task.Yield();
            await connections.WaitAsync(cancellationToken);
            calls.Add(AskAsync([.. readsOfWorker]));
        }

        return [.. (await Task.WhenAll(calls)).SelectMany(outcomes => outcomes).OfType<ProbeFailure>()];

        async Task<ProbeFailure?[]> AskAsync(ProbeRead[] own)
        {
            try
            {
                using var channel = new WorkerChannel(own[0].Worker.GrpcAddress, timeout);
                return await Task.WhenAll(own.Select(async read =>
                {
                    var failure = await SendAsync(channel, read, cancellationToken);
                    if (failure is null)
                    {
                        answered.Add(read);
                    }

                    return failure;
                }));
            }
            finally
            {
                connections.Release();
            }
        }
    }

    private async Task<ProbeFailure?> SendAsync(
        WorkerChannel channel, ProbeRead read, CancellationToken cancellationToken)
    {
        var request = new GetVectorRequest
        {
            ShardId = read.Route.ShardId,
            ShardEpoch = read.Route.Epoch,
            Id = missingVectorId,
            LeaseExpiryUnixMs = (time.GetUtcNow() + LeaseDuration).ToUnixTimeMilliseconds(),
        };
        try
        {
            var deadline = (time.GetUtcNow() + timeout).UtcDateTime;
            using var call = channel.GetClient().GetVectorAsync(request, null, deadline, cancellationToken);
            await call.ResponseAsync;
            return ProbeFailure.OfAnswer(read, Status.DefaultSuccess);
        }
        catch (RpcException error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return ProbeFailure.Of(read, error, channel.HasConnected);
        }
    }
}
