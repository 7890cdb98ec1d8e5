using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Makes the decisions of <c>repair</c>: which copy of each scrubbed shard is given up.</summary>
/// <param name="Repairs">One entry for each shard that is damaged, being repaired or unchecked, in order of id.</param>
public sealed record RepairPlan(ImmutableArray<PlannedRepair> Repairs)
{
    private const int MaxCopiesPerCall = 1_000;

    /// <summary>The repairs that need the operator's word.</summary>
    public IEnumerable<PlannedRepair> Requested => Repairs.Where(repair => repair.Request is not null);

    /// <summary>Returns a shard without its search-only copies, which neither vote nor can be repaired.</summary>
    public static ShardCopies WithReplicasOnly(ShardCopies shard)
    {
        var filtered = shard.Clone();
        filtered.Copies.Clear();
        filtered.Copies.AddRange(shard.Copies.Where(copy => !copy.SearchOnly));
        return filtered;
    }

    /// <summary>Whether the driver knows of damage in a shard, or is repairing it.</summary>
    public static bool IsOfConcern(ShardCopies shard) =>
        shard.RepairState != RepairState.Unspecified || shard.Copies.Any(copy => copy.Damaged);

    /// <summary>Plans the repairs of shards that have just been scrubbed.</summary>
    /// <param name="admin">The driver's client.</param>
    /// <param name="shards">The shards as they were listed for the scrub.</param>
    /// <param name="scrub">The outcome of that scrub.</param>
    /// <param name="order">What may be given up.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public static async Task<RepairPlan> CreateAsync(
        PlacementDriverAdmin admin,
        IEnumerable<ShardCopies> shards,
        ScrubOutcome scrub,
        RepairOrder order,
        CancellationToken cancellationToken)
    {
        var epochs = FindEpochsOfConcern(shards, scrub);
        var listed = await CopyListing.ReadListedAsync(admin, epochs.Keys, cancellationToken);
        return Create(epochs, scrub, listed, order);
    }

    /// <summary>Does the same for a caller that has listed the shards again, by their ids, after the scrub.</summary>
    public static RepairPlan Create(
        IEnumerable<ShardCopies> shards, ScrubOutcome scrub, IEnumerable<ShardCopies> listed, RepairOrder order) =>
        Create(FindEpochsOfConcern(shards, scrub), scrub, listed, order);

    /// <summary>Returns the calls that ask the driver for the repairs.</summary>
    public IEnumerable<RepairCopiesRequest> CreateRequests() => Requested.Select(repair => repair.Request!)
        .Chunk(MaxCopiesPerCall)
        .Select(copies => new RepairCopiesRequest { Copies = { copies } });

    /// <summary>Asks the driver for the repairs, and returns how many it has accepted.</summary>
    /// <exception cref="PlacementDriverException">The driver has refused all repairs of one call.</exception>
    public async Task<int> RequestAsync(PlacementDriverAdmin admin, CancellationToken cancellationToken)
    {
        var acceptedCount = 0;
        foreach (var request in CreateRequests())
        {
            acceptedCount += (await admin.RepairCopiesAsync(request, call: null, cancellationToken)).Value.Accepted;
        }

        return acceptedCount;
    }

    /// <summary>Says what the operator agrees to.</summary>
    public string DescribeRisks()
    {
        var copies = Requested.Count() == 1 ? "1 copy" : $"{Requested.Count()} copies";
        var lossCount = Requested.Count(repair => repair.MayLoseWrites);
        var loss = lossCount > 0 ? $" Writes may be lost in {Plural.Of(lossCount, "shard")}." : "";
        return $"This erases {copies} for good.{loss} A scrub is a sample, so it can miss what only one copy holds. "
            + "Where no spare worker takes a copy, its shard has a voter too few for about a minute.";
    }

    private static Dictionary<ulong, ulong> FindEpochsOfConcern(IEnumerable<ShardCopies> shards, ScrubOutcome scrub) =>
        shards.Where(IsOfConcern).Concat(scrub.ShardsWithFindings)
            .DistinctBy(shard => shard.ShardId)
            .ToDictionary(shard => shard.ShardId, shard => shard.Epoch);

    private static RepairPlan Create(
        Dictionary<ulong, ulong> epochs, ScrubOutcome scrub, IEnumerable<ShardCopies> listed, RepairOrder order)
    {
        var results = scrub.Copies.ToLookup(copy => copy.ShardId);
        var repairs = listed.Where(shard => epochs.ContainsKey(shard.ShardId)).Select(shard =>
            new RepairChoice(shard, [.. results[shard.ShardId]], epochs[shard.ShardId], order).Plan());
        return new RepairPlan([.. repairs.OfType<PlannedRepair>()]);
    }
}
