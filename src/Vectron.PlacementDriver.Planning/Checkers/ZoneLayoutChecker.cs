using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Warns about workers without a zone, and about a zone that is much smaller than the others (often a misspelt name).
/// Spreading replicas over zones takes priority over balance, so the few workers in a small zone get many replicas.
/// </summary>
internal sealed class ZoneLayoutChecker : ClusterChecker
{
    private const int SmallZoneRatio = 3;

    public override CheckDefinition Definition => Checks.ZoneLayout;

    public override IEnumerable<Violation> Check(HealthContext context) =>
        context.Pools.SelectMany(pool => Check(context, pool));

    private static IEnumerable<Violation> Check(HealthContext context, Pool pool)
    {
        // The known workers include those that are down, draining or full.
        var topology = context.GetMatchingWorkers(pool.Rules).Known;
        if (topology.ZoneCount < 2)
        {
            yield break;
        }

        var firstRegion = topology.Workers[0].Location.Region;
        var hasRegions = topology.Workers.Any(worker => worker.Location.Region != firstRegion);
        var zones = GroupByZone(topology.Workers, hasRegions);

        // Workers without a zone form one group, whatever their region. If that is all workers, nothing is wrong.
        if (zones.Length < 2)
        {
            yield break;
        }

        var largestZone = zones.MaxBy(zone => zone.WorkerIds.Length);
        foreach (var zone in zones)
        {
            var isSmall = zone.WorkerIds.Length * SmallZoneRatio <= largestZone.WorkerIds.Length;
            if (!zone.HasName)
            {
                yield return DescribeMissingZone(zone.WorkerIds);
            }
            else if (isSmall && largestZone.HasName)
            {
                yield return DescribeSmallZone(context, pool, zone, largestZone, hasRegions);
            }
        }
    }

    private static ZoneGroup[] GroupByZone(IEnumerable<Worker> workers, bool hasRegions)
    {
        var idsByZone = workers.GroupBy(
            worker => GetZoneName(worker.Location, hasRegions), worker => worker.Id, StringComparer.Ordinal);
        return [.. idsByZone.Select(ids => new ZoneGroup(Name: ids.Key, WorkerIds: [.. ids]))];
    }

    // Zones of the same name in different regions are different zones.
    private static string GetZoneName(WorkerLocation location, bool hasRegions) =>
        hasRegions && location.Zone.Length > 0 ? $"{location.Region}/{location.Zone}" : location.Zone;

    private static Violation DescribeMissingZone(ulong[] workerIds)
    {
        var verb = workerIds.Length == 1 ? "reports" : "report";
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatWorkers(workerIds)} {verb} no zone, but other workers do",
            "set a zone on every worker");
    }

    private static Violation DescribeSmallZone(
        HealthContext context, Pool pool, ZoneGroup small, ZoneGroup largest, bool hasRegions)
    {
        var place = context.Pools.Length == 1 ? "" : $"in {context.Describe(pool)}, ";
        var problem = $"{place}zone {QuotedText.Of(small.Name)} has only {Wording.FormatWorkers(small.WorkerIds)}, "
            + $"but zone {QuotedText.Of(largest.Name)} has {Plural.Of(largest.WorkerIds.Length, "worker")}, "
            + "so the small zone may get far more replicas per worker";
        var namesToCheck = hasRegions ? "the zone and its region" : "the zone";
        var advice = $"check the spelling of {namesToCheck}, or "
            + context.Advice.ForNewWorkers(pool.ShardIds, "add workers to it");
        return new Violation(Severity.Warning, problem, advice);
    }

    private readonly record struct ZoneGroup(string Name, ulong[] WorkerIds)
    {
        public bool HasName => Name.Length > 0;
    }
}
