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
        var workerCount = scenario.Workers + scenario.Spare + scenario.SearchOnly;
        ImmutableArray<int> selected = [.. SelectNumbers(scenario, text, workerCount)];
        var hasUnknownWorker = selected.Any(number => number < 1 || number > workerCount);
        if (selected.IsEmpty || hasUnknownWorker)
        {
            throw new FormatException($"the workers field is '{text}', "
                + $"but must be numbers from 1 to {workerCount}, 'zone:NAME', 'all' or 'spare'");
        }

        return selected;
    }

    private static IEnumerable<int> SelectNumbers(Scenario scenario, string text, int workerCount)
    {
        if (text == "all")
        {
            // "all" leaves out the spare and search-only workers.
            return Enumerable.Range(1, scenario.Workers);
        }

        if (text == "spare")
        {
            return Enumerable.Range(scenario.Workers + 1, scenario.Spare);
        }

        if (text.StartsWith(ZonePrefix, StringComparison.Ordinal))
        {
            var zone = text[ZonePrefix.Length..];
            return Enumerable.Range(1, workerCount).Where(number => scenario.GetWorkerProfile(number).Zone == zone);
        }

        var ranges = text.Split(',', StringSplitOptions.TrimEntries);
        return ranges.SelectMany(ParseRange).Distinct().Order();
    }

    private static IEnumerable<int> ParseRange(string part)
    {
        // A single number has no dash, so it is both the first and the last bound.
        var bounds = part.Split('-');
        var hasFirst = int.TryParse(bounds[0], NumberStyles.None, CultureInfo.InvariantCulture, out var first);
        var hasLast = int.TryParse(bounds[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var last);
        var isWellFormed = bounds.Length <= 2 && hasFirst && hasLast;
        if (!isWellFormed || first > last)
        {
            throw new FormatException($"'{part}' in the workers field must be a number or a range like 3-5");
        }

        return Enumerable.Range(first, last - first + 1);
    }
}
