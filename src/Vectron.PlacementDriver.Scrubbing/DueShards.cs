using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Chooses the shards for a round of <see cref="ScrubFollower"/> from the driver's schedule. A worker is
/// <em>failing</em> if its latest scrub could not read one of its copies. A round includes at most two shards of such
/// workers.
/// </summary>
internal sealed class DueShards(PlacementDriverClient client)
{
    /// <summary>Rounds are small, so that a shard which becomes urgent soon gets its turn.</summary>
    public const int ShardsPerRound = 16;

    // Each shard of a failing worker can cost a timeout. A few are enough to notice when the worker answers again.
    private const int FailingShardsPerRound = 2;

    private readonly HashSet<ulong> failingWorkerIds = [];

    /// <summary>Reads the shards for one round.</summary>
    public async Task<ImmutableArray<ShardCopies>> ReadAsync(ShardFilter filter, CancellationToken cancellationToken)
    {
        var due = await ScrubQueue.ReadDueAsync(client, ShardsPerRound, filter, cancellationToken);
        var shardsOfFailingWorkers = due.Where(HasFailingWorker).ToArray();
        if (shardsOfFailingWorkers.Length <= FailingShardsPerRound)
        {
            return due;
        }

        // Read again without the failing workers, to fill the round with other shards.
        var withoutFailing = filter with { SkippedWorkerIds = filter.SkippedWorkerIds.Union(failingWorkerIds) };
        var otherShards = await ScrubQueue.ReadDueAsync(client, ShardsPerRound, withoutFailing, cancellationToken);
        return [.. shardsOfFailingWorkers.Take(FailingShardsPerRound), .. otherShards];
    }

    /// <summary>Chooses further shards for a round, within the same limits.</summary>
    public ShardCopies[] TakeForOneRound(IEnumerable<ShardCopies> shards)
    {
        var shardsByFailure = shards.ToLookup(HasFailingWorker);
        var chosen = shardsByFailure[true].Take(FailingShardsPerRound).Concat(shardsByFailure[false]);
        return [.. chosen.Take(ShardsPerRound)];
    }

    /// <summary>Whether the running scrub could not read a copy, although its worker was not failing before.</summary>
    public bool IsNewFailure(CopyResult copy) => copy.Failure is not null && !failingWorkerIds.Contains(copy.WorkerId);

    /// <summary>Records which workers are failing, once a scrub has ended.</summary>
    public void UpdateFailingWorkers(ScrubOutcome report)
    {
        var scrubbedWorkerIds = report.Copies.Select(copy => copy.WorkerId);
        failingWorkerIds.ExceptWith(scrubbedWorkerIds);

        var unreadableCopies = report.GetProblems().Where(copy => copy.Failure is not null);
        failingWorkerIds.UnionWith(unreadableCopies.Select(copy => copy.WorkerId));
    }

    private bool HasFailingWorker(ShardCopies shard) =>
        shard.Copies.Any(copy => failingWorkerIds.Contains(copy.WorkerId));
}
