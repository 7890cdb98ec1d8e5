using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Warns about placement rules that name a zone or capability that no worker has. Such names are usually misspelt.
/// </summary>
internal sealed class UnknownNameChecker : ClusterChecker
{
    private const int MaxSuggestions = 10;

    public override CheckDefinition Definition => Checks.RuleUnknownName;

    /// <summary>Describes each unknown zone or capability in the given rules.</summary>
    public static IEnumerable<string> DescribeUnknownNames(
        CollectionPlacement rules, (SortedSet<string> Zones, SortedSet<string> Capabilities) knownNames)
    {
        var (zones, capabilities) = knownNames;
        foreach (var zone in rules.UseZones.Concat(rules.AvoidZones).Where(name => !zones.Contains(name)))
        {
            yield return $"no worker is in zone {QuotedText.Of(zone)} ({DescribeKnownNames("zones", zones)})";
        }

        foreach (var capability in rules.RequiredCapabilities.Where(name => !capabilities.Contains(name)))
        {
            var known = DescribeKnownNames("capabilities", capabilities);
            yield return $"no worker has the capability {QuotedText.Of(capability)} ({known})";
        }
    }

    /// <summary>The zones and capabilities of all workers that can hold replicas.</summary>
    public static (SortedSet<string> Zones, SortedSet<string> Capabilities) FindKnownNames(HealthContext context)
    {
        var workers = context.KnownWorkers.Workers;
        var zones = workers.Select(worker => worker.Location.Zone).Where(zone => zone.Length > 0);
        var capabilities = workers.SelectMany(worker => worker.Capabilities);
        return (new(zones, StringComparer.Ordinal), new(capabilities, StringComparer.Ordinal));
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
                    $"collection {QuotedText.Whole(collection.Name)} has a rule that may be misspelt: {problem}",
                    "correct the rule with " + ReplicaAdvice.SetPlacement + "; names are case-sensitive");
            }
        }
    }

    private static string DescribeKnownNames(string pluralNoun, SortedSet<string> names)
    {
        if (names.Count == 0)
        {
            return $"workers report no {pluralNoun}";
        }

        var suggestions = string.Join(", ", names.Take(MaxSuggestions).Select(name => QuotedText.Of(name)));
        var ellipsis = names.Count > MaxSuggestions ? ", ..." : "";
        return $"known {pluralNoun}: {suggestions}{ellipsis}";
    }
}
