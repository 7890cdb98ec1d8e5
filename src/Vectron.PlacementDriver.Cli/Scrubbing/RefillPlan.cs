using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Plans the refills after a scrub. A refill replaces the whole store of one worker, the target, with the store of
/// another, the donor. So the donor needs a correct copy of every shard of the target, including shards that the scrub
/// left out.
/// </summary>
internal sealed class RefillPlan
{
    private readonly ScrubReport report;
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), CopyResult> results;
    private readonly HashSet<ulong> emptyShardIds;
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> wrongCopies = [];
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> tiedCopies = [];

    /// <summary>
    /// Creates the plan. A scrub cannot always tell a lost insert from a missed delete, so the caller chooses which to
    /// assume.
    /// </summary>
    /// <param name="report">The scrub.</param>
    /// <param name="assumesDeletes">
    /// If true, a copy is wrong if it holds a vector that may have been deleted. If false, a copy is wrong if it lacks
    /// that vector.
    /// </param>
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

    /// <summary>Chooses the donor for a target. The donor's id is 0 unless the refill is possible.</summary>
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

        var donor = candidates
            // Skip workers with a value on which the vote of the replicas was tied.
            .Where(copies => !shards.Any(shard => tiedCopies.Contains((shard.ShardId, copies.Key))))
            // Prefer the fewest unproven copies, then the lowest worker id. The driver suspects that an unproven copy
            // lacks vectors, and the sample may have missed the loss.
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

        // A copy that an earlier scrub marked as lacking must not donate, because this sample may have missed the loss.
        // A copy with a poor search index must not donate, because a refill copies the index too.
        if (copy.Reason == "lacking" || results.GetValueOrDefault(key) is { PoorIndex: true })
        {
            return false;
        }

        // If the scrub found no vector in a shard, an unproven copy must not replace the target's proven copy. The
        // shard may not really be empty: a full store also looks empty once its search index is lost.
        var isOnlyTargetProven =
            !copy.Proven && shard.Copies.Any(other => other.WorkerId == targetId && other.Proven);
        var mayLoseHiddenVectors = isOnlyTargetProven && emptyShardIds.Contains(shard.ShardId);
        return !mayLoseHiddenVectors;
    }

    // A shard was compared if all its replicas answered. That is always true of a shard that was found empty, even if
    // the report calls its copies unchecked.
    private bool WasCompared(ShardCopies shard) => emptyShardIds.Contains(shard.ShardId) || shard.Copies.All(
        copy => copy.SearchOnly || results.GetValueOrDefault((shard.ShardId, copy.WorkerId)) is { Failure: null });
}
