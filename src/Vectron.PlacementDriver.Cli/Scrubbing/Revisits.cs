using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Schedules extra visits to the shards in which a copy has failed the <see cref="OldVectorCheck"/>. A scrub by hand
/// lacks that check, so it erases the finding, and the driver cannot tell that from a repair. The next visit
/// restores it.
/// </summary>
internal sealed class Revisits(PlacementDriverClient client, TimeProvider time)
{
    /// <summary>The time from a visit of such a shard to the next.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ulong, Finding> findingsByShardId = [];

    /// <summary>Records the findings of a scrub, and drops those that it has disproved.</summary>
    public void Update(ScrubReport report)
    {
        var shards = report.ShardsWithFindings.ToDictionary(shard => shard.ShardId);
        foreach (var copies in report.Copies.GroupBy(copy => copy.ShardId))
        {
            // A copy that could not be read keeps its finding.
            var earlier = findingsByShardId.GetValueOrDefault(copies.Key);
            ImmutableArray<ulong> workerIds =
            [
                .. copies.Where(copy => copy.MissesOldVectors || IsUnreadWithFinding(copy, earlier))
                    .Select(copy => copy.WorkerId),
            ];
            if (workerIds.IsEmpty)
            {
                findingsByShardId.Remove(copies.Key);
                continue;
            }

            var shard = shards.GetValueOrDefault(copies.Key) ?? earlier!.Shard;
            findingsByShardId[copies.Key] = new Finding(shard, workerIds, time.GetTimestamp());
        }
    }

    /// <summary>Returns the due shards as they were at their last visit, longest wait first.</summary>
    public IEnumerable<ShardCopies> FindDue(ShardFilter filter) => findingsByShardId.Values
        .Where(finding => time.GetElapsedTime(finding.VisitTimestamp) >= Interval && filter.Allows(finding.Shard))
        .OrderBy(finding => finding.VisitTimestamp)
        .Select(finding => finding.Shard);

    /// <summary>Reads the present copies of some due shards, and forgets the shards that no longer exist.</summary>
    public async Task<List<ShardCopies>> RefreshAsync(
        IReadOnlyList<ShardCopies> due, CancellationToken cancellationToken)
    {
        var refreshed = new List<ShardCopies>();
        foreach (var shardIds in due.GroupBy(shard => shard.Collection, shard => shard.ShardId))
        {
            var request = new DescribeCopiesRequest { Collection = shardIds.Key, AfterShardId = shardIds.Min() - 1 };
            var present = await CopyListing.ReadUnlessGoneAsync(client.Admin, request, cancellationToken);
            foreach (var id in shardIds)
            {
                if (present.FirstOrDefault(shard => shard.ShardId == id) is not { } shard)
                {
                    findingsByShardId.Remove(id);
                    continue;
                }

                findingsByShardId[id] = findingsByShardId[id] with { Shard = shard };
                refreshed.Add(shard);
            }
        }

        return refreshed;
    }

    private static bool IsUnreadWithFinding(CopyResult copy, Finding? earlier) =>
        copy.Failure is not null && earlier is not null && earlier.WorkerIds.Contains(copy.WorkerId);

    private sealed record Finding(ShardCopies Shard, ImmutableArray<ulong> WorkerIds, long VisitTimestamp);
}
