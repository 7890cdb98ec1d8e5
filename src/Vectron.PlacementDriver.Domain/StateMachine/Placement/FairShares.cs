using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Each worker's share of a collection's replicas. Shares are proportional to capacity, as far as each shard can still
/// be spread evenly over the failure domains. The domains are the zones, or the racks if there is only one zone.
/// </summary>
internal sealed class FairShares
{
    // Fractions of a replica are fixed-point numbers.
    private const int FractionBits = 32;
    private const long OneReplica = 1L << FractionBits;

    private readonly WorkerIndex index;

    // Each worker's share of one shard, from 0 to OneReplica, at the worker's position in the index.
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
        var members = workers.Select((worker, position) => new Member(position, worker.Location, getCapacity(worker)));
        var domains = GroupByDomain([.. members], featureLevel);
        DivideAmongDomains(domains, replicationFactor);
        LargestFirst =
        [
            .. Enumerable.Range(0, workers.Length)
                .OrderByDescending(position => replicasPerShard[position])
                .Select(position => workers[position].Id),
        ];
    }

    /// <summary>The ids of the workers, in descending order of their shares.</summary>
    public ImmutableArray<ulong> LargestFirst { get; }

    /// <summary>
    /// A worker's share of a collection with this many shards, rounded down; 0 for an unknown worker.
    /// </summary>
    public int GetShare(ulong workerId, int shardCount)
    {
        if (!index.TryGetPosition(workerId, out var position))
        {
            return 0;
        }

        var fixedPointShare = replicasPerShard[position] * shardCount;
        return (int)(fixedPointShare >> FractionBits);
    }

    private static FailureDomain[] GroupByDomain(Member[] members, int featureLevel)
    {
        var zones = members.ToLookup(member => LocationComparer.GetZoneKey(member.Location, featureLevel));
        if (zones.Count > 1)
        {
            return [.. zones.Select(zone => CreateDomain([.. zone], getName: location => location.Zone))];
        }

        var racks = members.ToLookup(member => LocationComparer.GetRackKey(member.Location, featureLevel));
        return [.. racks.Select(rack => CreateDomain([.. rack], getName: location => location.Rack))];
    }

    private static FailureDomain CreateDomain(Member[] members, Func<WorkerLocation, string> getName)
    {
        var isNamed = false;
        var capacity = UInt128.Zero;
        foreach (var member in members)
        {
            isNamed |= getName(member.Location).Length > 0;
            capacity += member.Capacity;
        }

        return new FailureDomain(members, isNamed, capacity);
    }

    private void DivideAmongDomains(FailureDomain[] domains, int replicationFactor)
    {
        // Only domains with a name count, because workers that report no zone or rack could be anywhere.
        var namedDomainCount = Math.Max(domains.Count(domain => domain.IsNamed), 1);

        // An even spread of 3 replicas puts at most 2 into each of two domains, or 1 into each of three or more.
        var maxPerDomain = (uint)DivideRoundingUp((uint)replicationFactor, (uint)namedDomainCount);

        // All domains start in one pool, and share its replicas by capacity. A domain that would get more than the
        // maximum leaves the pool with exactly the maximum. For example, take 3 replicas and zones of capacity 6, 2, 1
        // and 1. The first zone would get 1.8, so it leaves with 1. The rest stay, and share 2 as 1, 0.5 and 0.5.
        var poolReplicas = (uint)replicationFactor;
        var poolCapacity = domains.Aggregate(UInt128.Zero, (sum, domain) => sum + domain.Capacity);

        // The largest domains come first, because a domain that leaves the pool raises the shares of the rest.
        foreach (var domain in domains.OrderByDescending(domain => domain.Capacity))
        {
            // The domain would get poolReplicas * domain.Capacity / poolCapacity. Cross-multiplying avoids rounding.
            var exceedsMaximum = poolReplicas * domain.Capacity > maxPerDomain * poolCapacity;
            if (domain.IsNamed && exceedsMaximum)
            {
                SetProportionalShares(domain.Members, maxPerDomain, domain.Capacity);
                poolReplicas -= maxPerDomain;
                poolCapacity -= domain.Capacity;
            }
            else
            {
                // The domain stays in the pool, so each member gets its fraction of the whole pool.
                SetProportionalShares(domain.Members, poolReplicas, poolCapacity);
            }
        }
    }

    private void SetProportionalShares(Member[] members, uint totalReplicas, UInt128 totalCapacity)
    {
        var fixedPointReplicas = (UInt128)totalReplicas << FractionBits;
        foreach (var member in members)
        {
            // Round up. Otherwise a share of 1/3 in each of 3 shards would add up to less than one replica.
            var share = DivideRoundingUp(fixedPointReplicas * member.Capacity, totalCapacity);

            // However large a worker is, it holds at most one replica of a shard.
            replicasPerShard[member.Position] = Math.Min((long)share, OneReplica);
        }
    }

    private static UInt128 DivideRoundingUp(UInt128 dividend, UInt128 divisor) => (dividend + divisor - 1) / divisor;

    private readonly record struct Member(int Position, WorkerLocation Location, ulong Capacity);

    private readonly record struct FailureDomain(Member[] Members, bool IsNamed, UInt128 Capacity);
}
