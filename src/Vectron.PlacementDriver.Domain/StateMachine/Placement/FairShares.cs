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
        var weightedWorkers = workers.Select(
            (worker, position) => new WeightedWorker(position, worker.Location, getCapacity(worker)));
        var domains = GroupByDomain([.. weightedWorkers], featureLevel);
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

    private static FailureDomain[] GroupByDomain(WeightedWorker[] workers, int featureLevel)
    {
        var zones = workers.ToLookup(worker => LocationComparer.GetZoneKey(worker.Location, featureLevel));
        if (zones.Count > 1)
        {
            return [.. zones.Select(zone => CreateDomain([.. zone], getName: location => location.Zone))];
        }

        var racks = workers.ToLookup(worker => LocationComparer.GetRackKey(worker.Location, featureLevel));
        return [.. racks.Select(rack => CreateDomain([.. rack], getName: location => location.Rack))];
    }

    private static FailureDomain CreateDomain(WeightedWorker[] workers, Func<WorkerLocation, string> getName)
    {
        var isNamed = false;
        var capacity = UInt128.Zero;
        foreach (var worker in workers)
        {
            isNamed |= getName(worker.Location).Length > 0;
            capacity += worker.Capacity;
        }

        return new FailureDomain(workers, isNamed, capacity);
    }

    private void DivideAmongDomains(FailureDomain[] domains, int replicationFactor)
    {
        // Only domains with a name count, because workers that report no zone or rack could be anywhere.
        var namedDomainCount = Math.Max(domains.Count(domain => domain.IsNamed), 1);

        // An even spread of 3 replicas puts at most 2 into each of two domains, or 1 into each of three or more.
        var maxPerDomain = (uint)DivideRoundingUp((uint)replicationFactor, (uint)namedDomainCount);

        // The domains take their shares from a pool, by capacity, and the largest goes first. A named domain that would
        // get more than the maximum leaves the pool with exactly the maximum, which raises the shares of later domains.
        // For example, take 3 replicas and zones of capacity 6, 2, 1 and 1. The first zone would get 1.8, so it leaves
        // with 1. The rest stay, and share 2 as 1, 0.5 and 0.5.
        var poolReplicas = (uint)replicationFactor;
        var poolCapacity = domains.Aggregate(UInt128.Zero, (sum, domain) => sum + domain.Capacity);
        foreach (var domain in domains.OrderByDescending(domain => domain.Capacity))
        {
            // The domain would get poolReplicas * domain.Capacity / poolCapacity. Cross-multiplying avoids rounding.
            var exceedsMaximum = poolReplicas * domain.Capacity > maxPerDomain * poolCapacity;
            if (domain.IsNamed && exceedsMaximum)
            {
                SetProportionalShares(domain.Workers, maxPerDomain, domain.Capacity);
                poolReplicas -= maxPerDomain;
                poolCapacity -= domain.Capacity;
            }
            else
            {
                // Once a named domain stays, all smaller ones stay too, so the pool no longer changes. An unnamed
                // domain stays whatever its size. Its share is not raised if a smaller domain leaves after it.
                SetProportionalShares(domain.Workers, poolReplicas, poolCapacity);
            }
        }
    }

    private void SetProportionalShares(WeightedWorker[] workers, uint totalReplicas, UInt128 totalCapacity)
    {
        var fixedPointReplicas = (UInt128)totalReplicas << FractionBits;
        foreach (var worker in workers)
        {
            // Round up. Otherwise a share of 1/3 in each of 3 shards would add up to less than one replica.
            var share = DivideRoundingUp(fixedPointReplicas * worker.Capacity, totalCapacity);

            // However large a worker is, it holds at most one replica of a shard.
            replicasPerShard[worker.Position] = Math.Min((long)share, OneReplica);
        }
    }

    private static UInt128 DivideRoundingUp(UInt128 dividend, UInt128 divisor) => (dividend + divisor - 1) / divisor;

    private readonly record struct WeightedWorker(int Position, WorkerLocation Location, ulong Capacity);

    private readonly record struct FailureDomain(WeightedWorker[] Workers, bool IsNamed, UInt128 Capacity);
}
