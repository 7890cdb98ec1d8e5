using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Warns about workers without a zone, and about a zone that is much smaller than the others (often a misspelt name).
/// Spreading replicas over zones takes priority over balance, so the few workers in a small zone get many replicas.
/// </summary>
internal sealed class ZoneLayoutChecker : ClusterChecker
{
    private const int SmallZoneRatio = 3;

    public override string Name => "zone-layout";

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var workers = context.GetMatchingWorkers(CollectionPlacement.Anywhere).Known;
        if (workers.ZoneCount < 2)
        {
            yield break;
        }

        // Zones of the same name in different regions are different zones.
        var hasRegions = workers.Workers.Any(worker => worker.Location.Region != workers.Workers[0].Location.Region);
        (string Name, ulong[] WorkerIds)[] zones =
        [
            .. workers.Workers.GroupBy(worker => GetZoneName(worker.Location, hasRegions), StringComparer.Ordinal)
                .Select(zone => (zone.Key, zone.Select(worker => worker.Id).ToArray())),
        ];

        // Workers without a zone form one group here, although ZoneCount counts a zone for each of their regions.
        if (zones.Length < 2)
        {
            yield break;
        }

        var largestZone = zones.MaxBy(zone => zone.WorkerIds.Length);
        foreach (var (name, workerIds) in zones)
        {
            if (name.Length == 0)
            {
                yield return new Violation(
                    Severity.Warning,
                    $"{Wording.FormatWorkers(workerIds)} {(workerIds.Length == 1 ? "reports" : "report")} no zone, but other workers do",
                    "set a zone on every worker");
            }
            else if (workerIds.Length * SmallZoneRatio <= largestZone.WorkerIds.Length && largestZone.Name.Length > 0)
            {
                yield return new Violation(
                    Severity.Warning,
                    $"zone {QuotedText.Of(name)} has only {Wording.FormatWorkers(workerIds)}, but zone {QuotedText.Of(largestZone.Name)} has "
                        + $"{Plural.Of(largestZone.WorkerIds.Length, "worker")}, so the small zone may get far more replicas per worker",
                    $"check the spelling of the zone{(hasRegions ? " and its region" : "")}, or "
                        + context.Advice.ForMoves(context.Snapshot.Shards.Keys, "add workers to it"));
            }
        }
    }

    private static string GetZoneName(WorkerLocation location, bool hasRegions) =>
        hasRegions && location.Zone.Length > 0 ? $"{location.Region}/{location.Zone}" : location.Zone;
}
