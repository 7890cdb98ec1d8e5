using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>
/// Compares a collection with a request to create it. What the request leaves to the cluster's defaults is not
/// compared, because later commands and splits may rightly have changed it.
/// </summary>
internal static class CollectionComparison
{
    private const string Dot = "dot";

    /// <summary>Refuses a collection that is not as asked, and names each difference.</summary>
    /// <exception cref="RefusedException">The collection differs.</exception>
    public static void RequireSame(CollectionReport actual, CreateCustomCollectionRequest asked)
    {
        var differences = ListAskedFields(actual, asked).Where(field => field.Actual != field.Asked).ToArray();
        if (differences.Length == 0)
        {
            return;
        }

        var sentences = differences.Select(field => $"{field.Field} is {field.Actual}, not {field.Asked}");
        throw new RefusedException($"{actual.Name} exists, but is not as asked: {string.Join("; ", sentences)}")
        {
            Code = FailureCodes.Differs,
            Differences = differences,
        };
    }

    private static IEnumerable<MessageReport.Difference> ListAskedFields(
        CollectionReport actual, CreateCustomCollectionRequest asked)
    {
        yield return new("dimension", Display.Format(actual.Dimension), Display.Format(asked.Dimension));
        yield return new("distance", actual.Distance, asked.Distance.ToLowerInvariant());
        if (asked.Shards != 0)
        {
            yield return new("shards", Display.Format(actual.Shards), Display.Format(asked.Shards));
        }

        if (asked.DeleteProtected)
        {
            yield return new("deleteProtected", actual.DeleteProtected ? "true" : "false", "true");
        }

        if (asked.Rules.ReplicationFactor is not 0 and var factor)
        {
            yield return new("replicationFactor", Display.Format(actual.ReplicationFactor), Display.Format(factor));
        }

        if (asked.Rules.RequiredCapabilities is { Count: > 0 } required)
        {
            // The driver itself adds this capability to a collection with that distance.
            var isDotImplied = actual.Distance == Dot && actual.RequiredCapabilities.Contains(Dot);
            var expected = isDotImplied ? required.Append(Dot) : required;
            yield return new("requiredCapabilities", FormatSet(actual.RequiredCapabilities), FormatSet(expected));
        }

        if (asked.Rules.Pool.Length > 0)
        {
            yield return new("pool", actual.Pool, asked.Rules.Pool);
        }

        if (asked.Rules.UseZones.Count > 0)
        {
            yield return new("useZones", FormatSet(actual.UseZones), FormatSet(asked.Rules.UseZones));
        }

        if (asked.Rules.AvoidZones.Count > 0)
        {
            yield return new("avoidZones", FormatSet(actual.AvoidZones), FormatSet(asked.Rules.AvoidZones));
        }
    }

    private static string FormatSet(IEnumerable<string> values) =>
        $"[{string.Join(", ", values.Distinct().Order(StringComparer.Ordinal).Select(value => $"'{value}'"))}]";
}
