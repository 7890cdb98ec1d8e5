using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Finds the workers that need a refill after a scrub, and their donors. A refill replaces the target's whole store.
/// So the donor must be right in all shards of the target, also in those that the scrub left out.
/// </summary>
internal sealed class RefillPlan
{
    private readonly ScrubReport report;
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), CopyResult> results;
    private readonly HashSet<ulong> emptyShardIds;
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> wrongCopies = [];
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> tiedCopies = [];

    /// <summary>Plans for one answer to the question that a scrub cannot decide.</summary>
    /// <param name="report">The scrub.</param>
    /// <param name="assumesDeletes">Whether the vectors that may have been deleted really were.</param>
    public RefillPlan(ScrubReport report, bool assumesDeletes)
    {
        this.report = report;
        results = report.Copies.ToDictionary(copy => (copy.ShardId, copy.WorkerId));
        emptyShardIds = [.. report.EmptyShardIds];
        foreach (var dispute in report.Disputes)
        {
            if (assumesDeletes && dispute.MayBeDeleted)
            {
                wrongCopies.UnionWith(dispute.HolderIds.Select(id => (dispute.ShardId, id)));
                continue;
            }

            wrongCopies.UnionWith(dispute.LackingIds.Concat(dispute.OutvotedIds).Select(id => (dispute.ShardId, id)));
            tiedCopies.UnionWith(dispute.TiedIds.Select(id => (dispute.ShardId, id)));
        }
    }

    /// <summary>The workers that have a wrong copy, in order of id.</summary>
    public IEnumerable<ulong> TargetIds => wrongCopies.Select(copy => copy.WorkerId).Distinct().Order();

    /// <summary>Chooses the donor for a target. Its id is 0 unless the refill is possible.</summary>
    public (RefillOutlook Outlook, ulong DonorId) FindDonor(ulong targetId)
    {
        if (!report.ShardsByWorker.TryGetValue(targetId, out var shards) || shards.IsEmpty)
        {
            return (RefillOutlook.NotCompared, 0);
        }

        // Each candidate is a worker with its copies of the target's shards.
        var candidates = shards
            .SelectMany(shard => shard.Copies.Where(copy => MayDonate(shard, copy, targetId)))
            .GroupBy(copy => copy.WorkerId)
            .Where(copies => copies.Count() == shards.Length)
            .ToList();
        if (candidates.Count == 0)
        {
            return (RefillOutlook.NoDonor, 0);
        }

        if (!shards.All(WasCompared))
        {
            return (RefillOutlook.NotCompared, 0);
        }

        // A sample can miss a loss, so the worker with the least evidence against it is the safest donor.
        var donor = candidates
            .Where(copies => !shards.Any(shard => tiedCopies.Contains((shard.ShardId, copies.Key))))
            .MinBy(copies => (copies.Count(copy => !copy.Proven), copies.Key));
        return donor is null ? (RefillOutlook.Tied, 0) : (RefillOutlook.Possible, donor.Key);
    }

    private bool MayDonate(ShardCopies shard, CopyDescription copy, ulong targetId)
    {
        var key = (shard.ShardId, copy.WorkerId);
        if (copy.WorkerId == targetId || copy.SearchOnly || wrongCopies.Contains(key))
        {
            return false;
        }

        // An earlier scrub may have found a loss that this sample missed. A poor index is copied with the store.
        if (copy.Reason == "lacking" || results.GetValueOrDefault(key) is { PoorIndex: true })
        {
            return false;
        }

        // A lost index makes a full store look empty, so an empty sample does not outweigh evidence.
        var isTargetBetter = !copy.Proven && shard.Copies.Any(other => other.WorkerId == targetId && other.Proven);
        return !(isTargetBetter && emptyShardIds.Contains(shard.ShardId));
    }

    // All replicas of an empty shard have answered, even if the report calls them unchecked.
    private bool WasCompared(ShardCopies shard) => emptyShardIds.Contains(shard.ShardId) || shard.Copies.All(
        copy => copy.SearchOnly || results.GetValueOrDefault((shard.ShardId, copy.WorkerId)) is { Failure: null });
}
