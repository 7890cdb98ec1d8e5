using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Each worker's share of a collection's replicas. Shares are proportional to capacity, as far as each shard can still
/// be spread evenly over the failure domains. The domains are the zones. With only one zone they are the racks, and
/// with only one rack the hosts, if some workers share one.
/// </summary>
internal sealed class FairShares
{
    // Fractions of a replica are fixed-point numbers.
    private const int FractionBits = 32;
    private const long OneReplica = 1L << FractionBits;

    private readonly ImmutableArray<Worker> workers;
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
        this.workers = workers;
        index = new WorkerIndex([.. workers]);
        replicasPerShard = new long[workers.Length];
        var weightedWorkers = workers.Select(
            (worker, position) => new WeightedWorker(position, worker, getCapacity(worker)));
        var domains = GroupByDomain([.. weightedWorkers], featureLevel);
        DivideAmongDomains(domains, replicationFactor);
    }

    /// <summary>The ids of the workers, in descending order of their shares.</summary>
    /// <remarks>Sorted on first use, because the placement of new shards does not need it.</remarks>
    public IReadOnlyList<ulong> LargestFirst => field ??=
    [
        .. Enumerable.Range(0, workers.Length)
            .OrderByDescending(position => replicasPerShard[position])
            .Select(position => workers[position].Id),
    ];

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
        if (racks.Count == 1 && HostName.IsFailureDomain(featureLevel))
        {
            var hosts = workers.ToLookup(worker => HostName.Of(worker.Worker), StringComparer.Ordinal);
            if (hosts.Count < workers.Length)
            {
                return [.. hosts.Select(host => CreateDomain([.. host], getName: _ => host.Key))];
            }
        }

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

        // Shares follow capacity, but a named domain is capped at the maximum. The domains after it share the rest.
        // For example, take 3 replicas and zones of capacity 6, 2, 1 and 1. The first zone would get 1.8, so it is
        // capped at 1. The others share the remaining 2 as 1, 0.5 and 0.5.
        var remainingReplicas = (uint)replicationFactor;
        var remainingCapacity = domains.Aggregate(UInt128.Zero, (sum, domain) => sum + domain.Capacity);

        // The largest domains come first, because capping a domain raises the shares of the rest.
        foreach (var domain in domains.OrderByDescending(domain => domain.Capacity))
        {
            // This compares the domain's share of the remaining replicas with the maximum, without a division.
            var exceedsMaximum = remainingReplicas * domain.Capacity > maxPerDomain * remainingCapacity;
            if (domain.IsNamed && exceedsMaximum)
            {
                SetProportionalShares(domain.Workers, maxPerDomain, domain.Capacity);
                remainingReplicas -= maxPerDomain;
                remainingCapacity -= domain.Capacity;
            }
            else
            {
                // Nothing is subtracted, because the uncapped domains all divide the same remainder. An unnamed
                // domain is never capped, and its share is not raised if a smaller domain is capped after it.
                SetProportionalShares(domain.Workers, remainingReplicas, remainingCapacity);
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

    private readonly record struct WeightedWorker(int Position, Worker Worker, ulong Capacity)
    {
        public WorkerLocation Location => Worker.Location;
    }

    private readonly record struct FailureDomain(WeightedWorker[] Workers, bool IsNamed, UInt128 Capacity);
}
