using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Schedules extra visits to the shards in which a copy has failed the <see cref="OldVectorCheck"/>. A scrub by hand
/// lacks that check, so it erases the finding if the driver stores no missed vector, or that vector is gone. The next
/// visit restores it. While the driver still has the finding, no worker is called.
/// </summary>
internal sealed class Revisits(PlacementDriverClient client, TimeProvider time)
{
    /// <summary>How often the driver is asked whether it still has a shard's finding.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ulong, Finding> findingsByShardId = [];

    /// <summary>Records the findings of a scrub, and drops those that it has disproved.</summary>
    public void Update(ScrubOutcome report)
    {
        var shards = report.ShardsWithFindings.ToDictionary(shard => shard.ShardId);
        foreach (var copies in report.Copies.GroupBy(copy => copy.ShardId))
        {
            // If every sample is empty, a scrub by hand checks no copy, so the finding needs no revisit.
            var hasSample = copies.Any(copy => copy.Sampled > 0);

            // A copy that could not be read keeps its finding.
            var earlier = findingsByShardId.GetValueOrDefault(copies.Key);
            ImmutableArray<ulong> workerIds =
            [
                .. copies.Where(copy => (copy.MissesOldVectors && hasSample) || IsUnreadWithFinding(copy, earlier))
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

    /// <summary>Returns the due shards as they were last listed, longest wait first.</summary>
    public IEnumerable<ShardCopies> FindDue(ShardFilter filter) => findingsByShardId.Values
        .Where(finding => time.GetElapsedTime(finding.Timestamp) >= Interval && filter.Allows(finding.Shard))
        .OrderBy(finding => finding.Timestamp)
        .Select(finding => finding.Shard);

    /// <summary>Asks the driver about some due shards, and returns those whose finding it no longer has.</summary>
    public async Task<List<ShardCopies>> FindErasedAsync(
        IReadOnlyList<ShardCopies> due, CancellationToken cancellationToken)
    {
        var erased = new List<ShardCopies>();
        foreach (var shardIds in due.GroupBy(shard => shard.Collection, shard => shard.ShardId))
        {
            var request = new DescribeCopiesRequest { Collection = shardIds.Key };
            var listed = await CopyListing.ReadUnlessGoneAsync(client.Admin, request, cancellationToken);
            erased.AddRange(FindErased([.. shardIds], listed));
        }

        return erased;
    }

    /// <summary>
    /// Returns the due shards whose finding is missing from the driver's list of their collection. Forgets those that
    /// no longer exist. Every listed shard that still has its finding waits for another <see cref="Interval"/>.
    /// </summary>
    public List<ShardCopies> FindErased(HashSet<ulong> dueIds, IReadOnlyList<ShardCopies> listed)
    {
        foreach (var id in dueIds.Except(listed.Select(shard => shard.ShardId)))
        {
            findingsByShardId.Remove(id);
        }

        var erased = new List<ShardCopies>();
        foreach (var shard in listed)
        {
            if (!findingsByShardId.TryGetValue(shard.ShardId, out var finding))
            {
                continue;
            }

            var isErased = shard.Copies.Any(copy => finding.WorkerIds.Contains(copy.WorkerId) && !copy.PoorIndex);
            var timestamp = isErased ? finding.Timestamp : time.GetTimestamp();
            findingsByShardId[shard.ShardId] = finding with { Shard = shard, Timestamp = timestamp };
            if (isErased && dueIds.Contains(shard.ShardId))
            {
                erased.Add(shard);
            }
        }

        return erased;
    }

    private static bool IsUnreadWithFinding(CopyResult copy, Finding? earlier) =>
        copy.Failure is not null && earlier is not null && earlier.WorkerIds.Contains(copy.WorkerId);

    // The timestamp says when the shard was last visited, or the driver was last seen to have the finding.
    private sealed record Finding(ShardCopies Shard, ImmutableArray<ulong> WorkerIds, long Timestamp);
}
