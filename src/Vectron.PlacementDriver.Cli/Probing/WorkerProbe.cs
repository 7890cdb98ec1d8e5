using Grpc.Core;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Does what a gateway does: gets a vector from the workers in the routes, with the routes' epochs. It never searches,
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

    private const int MaxConnections = 1_000;
    private const int MaxRepeats = 5;

    // Workers learn epochs from the answers to their heartbeats, which they send every five seconds.
    private static readonly TimeSpan HeartbeatWait = TimeSpan.FromSeconds(6);

    private readonly string missingVectorId = $"vectron-pd-probe-{Guid.NewGuid():N}";

    /// <summary>Asks the workers.</summary>
    public async Task<ProbeResult> RunAsync(CancellationToken cancellationToken)
    {
        var reads = ProbeRead.Sample(await ListReadsAsync(cancellationToken));
        var workerCount = reads.DistinctBy(read => read.Worker.WorkerId).Count();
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

        var unexplained = await DropKnownOutagesAsync(failures, cancellationToken);
        return new ProbeResult(workerCount, [.. unexplained.OrderBy(failure => failure.Read.Key)])
        {
            OmitsKnownOutage = unexplained.Length < failures.Length,
        };
    }

    private async Task<IEnumerable<ProbeRead>> ListReadsAsync(CancellationToken cancellationToken)
    {
        var routes = await readPicture(new WatchRequest { Kind = WatchKind.Routes }, cancellationToken);
        if (routes.Collections.Keys.FirstOrDefault() is not { } anyCollection)
        {
            return [];
        }

        // Routes do not show maintenance. The filter keeps all workers, and spares reading all shards again.
        var picture = await readPicture(new WatchRequest { Collection = anyCollection }, cancellationToken);
        return ProbeRead.ListAll(routes, picture.Workers);
    }

    private async Task<ProbeFailure[]> RepeatAsync(ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        // A new epoch or an election makes a sound worker refuse reads for a moment.
        if (failures.Any(failure => failure.Problem is ProbeProblem.RefusedEpoch or ProbeProblem.FailedRead))
        {
            await Task.Delay(HeartbeatWait, time, cancellationToken);
        }

        var firstProblems = failures.ToDictionary(failure => failure.Read.Key, failure => failure.Problem);
        var freshReads = (await ListReadsAsync(cancellationToken)).Where(read => firstProblems.ContainsKey(read.Key));
        return Array.FindAll(await SendAllAsync(freshReads, cancellationToken), IsConfirmed);

        // A worker that has just started knows no epoch until its first heartbeat is answered.
        bool IsConfirmed(ProbeFailure second) =>
            second.Problem != ProbeProblem.RefusedEpoch || firstProblems[second.Read.Key] == ProbeProblem.RefusedEpoch;
    }

    // No worker can read a shard that has no leader. The driver reports such a shard together with the cause.
    private async Task<ProbeFailure[]> DropKnownOutagesAsync(
        ProbeFailure[] failures, CancellationToken cancellationToken)
    {
        if (!failures.Any(MayNeedLeader))
        {
            return failures;
        }

        var picture = await readPicture(new WatchRequest { ShardHealth = true }, cancellationToken);
        return Array.FindAll(failures, failure => !MayNeedLeader(failure) || !IsKnownOutage(failure.Read.Route));

        static bool MayNeedLeader(ProbeFailure failure) =>
            failure is { Problem: ProbeProblem.NoAnswer or ProbeProblem.FailedRead, Read.Worker.SearchOnly: false };

        bool IsKnownOutage(ShardView route) => picture.Shards.GetValueOrDefault(route.ShardId)?.Health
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
                return await Task.WhenAll(own.Select(read => SendAsync(channel, read, cancellationToken)));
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
        };
        try
        {
            var deadline = (time.GetUtcNow() + timeout).UtcDateTime;
            using var call = channel.GetClient().GetVectorAsync(request, null, deadline, cancellationToken);
            await call.ResponseAsync;
            return null;
        }
        catch (RpcException error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return ProbeFailure.Of(read, error, channel.HasConnected);
        }
    }
}
