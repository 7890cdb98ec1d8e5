using System.Collections.Immutable;
using System.Globalization;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Parses the <c>workers</c> field of a step, which selects the affected workers.</summary>
internal static class WorkerSelection
{
    private const string ZonePrefix = "zone:";

    /// <summary>Returns each selected worker's 1-based number, in ascending order.</summary>
    /// <exception cref="FormatException">The text is malformed, or selects workers that do not exist.</exception>
    public static ImmutableArray<int> Parse(Scenario scenario, string text)
    {
        var allNumbers = Enumerable.Range(1, scenario.Workers + scenario.Spare + scenario.SearchOnly);
        ImmutableArray<int> selected = text switch
        {
            "all" => [.. Enumerable.Range(1, scenario.Workers)],
            "spare" => [.. Enumerable.Range(scenario.Workers + 1, scenario.Spare)],
            _ when text.StartsWith(ZonePrefix, StringComparison.Ordinal) =>
                [.. allNumbers.Where(number => scenario.GetWorkerProfile(number).Zone == text[ZonePrefix.Length..])],
            _ => [.. text.Split(',', StringSplitOptions.TrimEntries).SelectMany(ParseRange).Distinct().Order()],
        };
        return selected.IsEmpty || selected[0] < 1 || selected[^1] > allNumbers.Count()
            ? throw new FormatException(
                $"the workers field is '{text}', but must be numbers from 1 to {allNumbers.Count()}, 'zone:NAME', 'all' or 'spare'")
            : selected;
    }

    private static IEnumerable<int> ParseRange(string part)
    {
        var bounds = part.Split('-');
        return bounds.Length <= 2
            && int.TryParse(bounds[0], NumberStyles.None, CultureInfo.InvariantCulture, out var first)
            && int.TryParse(bounds[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            && first <= last
                ? Enumerable.Range(first, last - first + 1)
                : throw new FormatException($"'{part}' in the workers field must be a number or a range like 3-5");
    }
}
