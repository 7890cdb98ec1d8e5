using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Warns about placement rules that name a zone or capability that no worker has. Such names are usually misspelt.
/// </summary>
internal sealed class UnknownNameChecker : ClusterChecker
{
    private const int MaxSuggestions = 10;

    public override string Name => "rule-unknown-name";

    /// <summary>Describes each unknown zone or capability in the given rules.</summary>
    public static IEnumerable<string> DescribeUnknownNames(CollectionPlacement rules, (SortedSet<string> Zones, SortedSet<string> Capabilities) knownNames) =>
        rules.UseZones.Concat(rules.AvoidZones).Where(zone => !knownNames.Zones.Contains(zone))
            .Select(zone => $"no worker is in zone {QuotedText.Of(zone)} ({DescribeKnownNames("zones", knownNames.Zones)})")
            .Concat(rules.RequiredCapabilities.Where(capability => !knownNames.Capabilities.Contains(capability))
                .Select(capability => $"no worker has the capability {QuotedText.Of(capability)} ({DescribeKnownNames("capabilities", knownNames.Capabilities)})"));

    /// <summary>The zones and capabilities of all workers that can hold replicas.</summary>
    public static (SortedSet<string> Zones, SortedSet<string> Capabilities) FindKnownNames(HealthContext context)
    {
        var workers = context.GetMatchingWorkers(CollectionPlacement.Anywhere).Known.Workers;
        return (
            new(workers.Select(worker => worker.Location.Zone).Where(zone => zone.Length > 0), StringComparer.Ordinal),
            new(workers.SelectMany(worker => worker.Capabilities), StringComparer.Ordinal));
    }

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        if (!context.HasPlacementRules)
        {
            yield break;
        }

        var knownNames = FindKnownNames(context);
        foreach (var collection in context.Snapshot.Collections.Values)
        {
            if (DescribeUnknownNames(collection.Placement, knownNames).FirstOrDefault() is { } problem)
            {
                yield return new Violation(
                    Severity.Warning,
                    $"collection {QuotedText.Of(collection.Name)} has a rule that may be misspelt: {problem}",
                    "correct the rule with 'vectron-pd placement set'; names are case-sensitive");
            }
        }
    }

    private static string DescribeKnownNames(string pluralNoun, SortedSet<string> names) => names.Count == 0
        ? $"workers report no {pluralNoun}"
        : $"known {pluralNoun}: {string.Join(", ", names.Take(MaxSuggestions).Select(name => QuotedText.Of(name)))}{(names.Count > MaxSuggestions ? ", ..." : "")}";
}
