using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Warns about regions, zones and racks whose names differ only in letter case or spaces. Placement compares names
/// exactly, so it may put a shard's majority into one real zone, and a rule misses some workers.
/// </summary>
internal sealed class LocationSpellingChecker : ClusterChecker
{
    private const int MaxListedSpellings = 4;

    public override CheckDefinition Definition => Checks.LocationSpelling;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var violations = CheckWorkers(context);
        return context.HasPlacementRules
            ? violations.Concat(CheckRules(context, context.Snapshot.Collections.Values))
            : violations;
    }

    /// <summary>Compares the workers' locations with each other.</summary>
    public static IEnumerable<Violation> CheckWorkers(HealthContext context)
    {
        // A zone belongs to its region and a rack to its zone, so names are compared only within those.
        var regions = GroupAlike(GetWorkers(context), location => location.Region);
        var zones = regions.SelectMany(region => GroupAlike(region, location => location.Zone)).ToArray();
        var racks = zones.SelectMany(zone => GroupAlike(zone, location => location.Rack));
        return
        [
            .. FindMixedSpellings("region", regions, location => location.Region),
            .. FindMixedSpellings("zone", zones, location => location.Zone),
            .. FindMixedSpellings("rack", racks, location => location.Rack),
        ];
    }

    /// <summary>Compares the zones in the collections' rules with those of the workers.</summary>
    public static IEnumerable<Violation> CheckRules(HealthContext context, IEnumerable<Collection> collections)
    {
        var zones = ListSpellings(GetWorkers(context), location => location.Zone)
            .ToLookup(zone => RemoveSpaces(zone.Name), StringComparer.OrdinalIgnoreCase);
        return
            from collection in collections
            from names in new[] { collection.Placement.UseZones, collection.Placement.AvoidZones }
            from name in names
            let missed = zones[RemoveSpaces(name)].Where(zone => !names.Contains(zone.Name)).ToArray()
            where missed.Length > 0
            select DescribeRule(collection, name, missed);
    }

    private static ImmutableArray<Worker> GetWorkers(HealthContext context) =>
        context.KnownWorkers.Workers;

    private static IEnumerable<Worker>[] GroupAlike(
        IEnumerable<Worker> workers, Func<WorkerLocation, string> getName) =>
        [.. workers.GroupBy(worker => RemoveSpaces(getName(worker.Location)), StringComparer.OrdinalIgnoreCase)];

    private static IEnumerable<Violation> FindMixedSpellings(
        string noun, IEnumerable<IEnumerable<Worker>> groups, Func<WorkerLocation, string> getName)
    {
        foreach (var workers in groups)
        {
            var firstName = getName(workers.First().Location);
            if (workers.Any(worker => getName(worker.Location) != firstName))
            {
                yield return DescribeWorkers(noun, ListSpellings(workers, getName));
            }
        }
    }

    // The most common spelling comes first.
    private static Spelling[] ListSpellings(IEnumerable<Worker> workers, Func<WorkerLocation, string> getName) =>
    [
        .. workers.GroupBy(worker => getName(worker.Location), worker => worker.Id, StringComparer.Ordinal)
            .Select(ids => new Spelling(ids.Key, [.. ids.Order()]))
            .OrderByDescending(spelling => spelling.WorkerIds.Length),
    ];

    private static Violation DescribeWorkers(string noun, Spelling[] spellings) => new(
        Severity.Warning,
        $"the {noun}s {Format(spellings)} differ only in letter case or spaces. They count as different {noun}s, "
        + $"so one {noun} may hold most replicas of a shard",
        $"if they are one {noun}, give its workers the same spelling, and restart them one at a time");

    private static Violation DescribeRule(Collection collection, string name, Spelling[] missed) => new(
        Severity.Warning,
        $"the zone {QuotedText.Of(name)} in a rule of collection {QuotedText.Whole(collection.Name)} does not match "
        + $"{Format(missed)}, although the names differ only in letter case or spaces",
        "use one spelling on the workers and in the rule, which " + ReplicaAdvice.SetPlacement + " changes");

    private static string Format(Spelling[] spellings)
    {
        var listed = spellings.Take(MaxListedSpellings)
            .Select(spelling => $"{QuotedText.Of(spelling.Name)} ({Wording.FormatWorkers(spelling.WorkerIds)})");
        return string.Join(" and ", spellings.Length > MaxListedSpellings ? listed.Append("others") : listed);
    }

    private static string RemoveSpaces(string name) =>
        name.Any(IsSpace) ? string.Concat(name.Where(character => !IsSpace(character))) : name;

    // A file may also leave an invisible character, such as a byte-order mark, in a value.
    private static bool IsSpace(char character) =>
        char.IsWhiteSpace(character) || char.GetUnicodeCategory(character) == UnicodeCategory.Format;

    private sealed record Spelling(string Name, ulong[] WorkerIds);
}
