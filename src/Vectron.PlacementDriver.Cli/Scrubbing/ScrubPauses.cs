using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>What a running scrub leaves alone, because its searches may have crashed a worker.</summary>
internal sealed class ScrubPauses(PlacementDriverAdmin admin, ScrubOptions options, TimeProvider time)
{
    private const int MaxBreaks = 3;

    // A restarted worker may refuse searches while it loads. One that always does must not pause its peers for good.
    private const int MaxRefusedRepeats = 100;

    // Any id will do, because NOT_FOUND is an answer too.
    private const string ProbeId = "0";

    private static readonly TimeSpan BreakWindow = TimeSpan.FromHours(1);
    private static readonly TimeSpan CollectionPause = TimeSpan.FromDays(1);

    private readonly Dictionary<ulong, (CopySearch Search, int RepeatsLeft)> awaitedWorkers = [];
    private readonly List<(CopySearch Search, long Timestamp)> recentBreaks = [];
    private readonly List<(CopySearch Search, long Timestamp)> collectionPauses = [];

    /// <summary>Describes each pause, with its cause and what to do.</summary>
    public IEnumerable<string> Describe() =>
    [
        .. awaitedWorkers.Select(pause =>
            $"paused until worker {pause.Key} answers again, on all workers that share a shard with it: "
            + pause.Value.Search.DescribeBreak()),
        .. collectionPauses.Select(pause =>
            $"paused for a day in collection '{pause.Search.Shard.Collection}' after repeated breaks: "
            + $"{pause.Search.DescribeBreak()}. After the repair, restart the scrubber"),
    ];

    /// <summary>Records a search during which the connection broke.</summary>
    public void Add(CopySearch search, bool isRepeat = false)
    {
        recentBreaks.RemoveAll(old => time.GetElapsedTime(old.Timestamp) > BreakWindow);
        recentBreaks.Add((search, time.GetTimestamp()));
        if (isRepeat || recentBreaks.Count(old => old.Search.Shard.Collection == search.Shard.Collection) >= MaxBreaks)
        {
            collectionPauses.Add((search, time.GetTimestamp()));
        }

        awaitedWorkers[search.Copy.WorkerId] = (search, isRepeat ? 0 : MaxRefusedRepeats);
    }

    /// <summary>Ends the pauses that are over, and returns what the others leave out.</summary>
    public async Task<ShardFilter> ReviewAsync(CancellationToken cancellationToken)
    {
        collectionPauses.RemoveAll(pause => time.GetElapsedTime(pause.Timestamp) >= CollectionPause);
        var workerIds = ImmutableHashSet<ulong>.Empty;
        foreach (var (id, (search, _)) in awaitedWorkers.ToArray())
        {
            var request = new DescribeCopiesRequest { WorkerId = Display.Format(id) };
            var shards = await CopyListing.ReadUnlessGoneAsync(admin, request, cancellationToken);
            var shard = shards.MaxBy(held => held.ShardId == search.Shard.ShardId);
            if (shard?.Copies.FirstOrDefault(copy => copy.WorkerId == id) is { } copy
                && !await IsBackAsync(shard, copy, cancellationToken))
            {
                workerIds = workerIds.Union(shards.SelectMany(held => held.Copies).Select(peer => peer.WorkerId));
            }
            else
            {
                awaitedWorkers.Remove(id);
            }
        }

        return new ShardFilter([.. collectionPauses.Select(pause => pause.Search.Shard.Collection)], workerIds);
    }

    // Asks the worker itself, because the driver's view of it is seconds old. Then repeats the query. That tells
    // a fatal search from an ordinary restart, and endangers no other worker.
    private async Task<bool> IsBackAsync(ShardCopies shard, CopyDescription copy, CancellationToken cancellationToken)
    {
        using var gate = new SearchGate(time, cancellationToken);
        using var connection = new WorkerConnection(copy.GrpcAddress, gate, options, time);
        var probe = new CopyProbe(shard, new CopyDescription(copy) { Obstacle = "" }, connection);
        await probe.GetAsync(ProbeId, cancellationToken);
        var (search, repeatsLeft) = awaitedWorkers[copy.WorkerId];
        if (probe.Failure is null && repeatsLeft > 0 && shard.ShardId == search.Shard.ShardId
            && !collectionPauses.Exists(pause => pause.Search.Shard.Collection == shard.Collection))
        {
            awaitedWorkers[copy.WorkerId] = (search, repeatsLeft - 1);
            try
            {
                await probe.SearchAsync(search.Query, search.K, cancellationToken);
            }
            catch (OperationCanceledException) when (gate.Breaks.Count > 0)
            {
                Add(search, isRepeat: true);
                return false;
            }
        }

        return probe.Failure is null;
    }
}
