using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Each worker's share of a collection's replicas. Shares are proportional to capacity, with one limit: no failure
/// domain gets more replicas of a shard than an even spread over the domains needs. The domains are the zones, or the
/// racks if there is only one zone.
/// </summary>
internal sealed class FairShares
{
    // replicasPerShard holds each worker's share of one shard, as a fixed-point number from 0 to 1. The numbers are
    // rounded up. Otherwise a share of 1/3 in each of 3 shards would add up to less than one replica.
    private const int FractionBits = 32;
    private const long OneReplica = 1L << FractionBits;

    private readonly WorkerIndex index;
    private readonly long[] replicasPerShard;

    /// <summary>Computes the shares.</summary>
    /// <param name="workers">The workers, in order of their ids.</param>
    /// <param name="getCapacity">Returns the capacity of a worker.</param>
    /// <param name="replicationFactor">Replicas per shard.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    public FairShares(
        ImmutableArray<Worker> workers, Func<Worker, ulong> getCapacity, int replicationFactor, int featureLevel)
    {
        index = new WorkerIndex([.. workers]);
        replicasPerShard = new long[workers.Length];
        ulong[] capacities = [.. workers.Select(getCapacity)];
        var domains = GroupByDomain(workers, featureLevel)
            .Select(domain => (
                domain.Positions,
                domain.IsNamed,
                Capacity: domain.Positions.Aggregate(UInt128.Zero, (sum, position) => sum + capacities[position])))
            .OrderByDescending(domain => domain.Capacity).ToArray();

        // Only domains with a name count, because workers that report no zone or rack could be anywhere.
        var namedDomainCount = Math.Max(domains.Count(domain => domain.IsNamed), 1);
        var maxPerDomain = (uint)((replicationFactor + namedDomainCount - 1) / namedDomainCount);
        var replicasLeft = (uint)replicationFactor;
        var capacityLeft = domains.Aggregate(UInt128.Zero, (sum, domain) => sum + domain.Capacity);

        // The largest domains come first, because capping one domain raises the shares of those that follow it.
        foreach (var (positions, isNamed, capacity) in domains)
        {
            // A domain's proportional share is replicasLeft * capacity / capacityLeft. If that exceeds the maximum, the
            // domain gets the maximum. The uncapped domains share what is left as one pool, so they subtract nothing.
            var isCapped = isNamed && replicasLeft * capacity > maxPerDomain * capacityLeft;
            var (replicas, totalCapacity) = isCapped ? (maxPerDomain, capacity) : (replicasLeft, capacityLeft);
            if (isCapped)
            {
                replicasLeft -= maxPerDomain;
                capacityLeft -= capacity;
            }

            foreach (var position in positions)
            {
                var numerator = ((UInt128)replicas * capacities[position]) << FractionBits;
                var shareRoundedUp = (numerator + totalCapacity - 1) / totalCapacity;
                replicasPerShard[position] = Math.Min((long)shareRoundedUp, OneReplica);
            }
        }

        LargestFirst = [.. Enumerable.Range(0, workers.Length).OrderByDescending(position => replicasPerShard[position]).Select(position => workers[position].Id)];
    }

    /// <summary>The ids of the workers, in descending order of their shares.</summary>
    public ImmutableArray<ulong> LargestFirst { get; }

    /// <summary>
    /// A worker's share of a collection with this many shards, rounded down; 0 for an unknown worker.
    /// </summary>
    public int GetShare(ulong workerId, int shardCount) =>
        index.IndexOf(workerId) is >= 0 and var position ? (int)((replicasPerShard[position] * shardCount) >> FractionBits) : 0;

    // Groups the workers' array positions by zone, or by rack if there is only one zone. IsNamed is false for a group
    // whose workers report no name for their zone or rack.
    private static IEnumerable<(int[] Positions, bool IsNamed)> GroupByDomain(
        ImmutableArray<Worker> workers, int featureLevel)
    {
        var positions = Enumerable.Range(0, workers.Length).ToArray();
        var zones = positions.ToLookup(i => LocationComparer.GetZoneKey(workers[i].Location, featureLevel));
        if (zones.Count > 1)
        {
            return zones.Select(zone => (zone.ToArray(), zone.Any(i => workers[i].Location.Zone.Length > 0)));
        }

        var racks = positions.ToLookup(i => LocationComparer.GetRackKey(workers[i].Location, featureLevel));
        return racks.Select(rack => (rack.ToArray(), rack.Any(i => workers[i].Location.Rack.Length > 0)));
    }
}
