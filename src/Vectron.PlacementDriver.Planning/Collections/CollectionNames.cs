using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Collections;

/// <summary>Names collections in a sentence.</summary>
public static class CollectionNames
{
    /// <summary>Returns "collection 'a'", "collections 'a' and 'b'", or "collections 'a', 'b' and 7 more".</summary>
    /// <param name="names">The first names; at least one.</param>
    /// <param name="count">The number of all collections.</param>
    /// <param name="maxNames">How many names are shown.</param>
    public static string Format(IEnumerable<string> names, int count, int maxNames)
    {
        var parts = names.Take(maxNames).Select(QuotedText.Whole).ToList();
        if (count > parts.Count)
        {
            parts.Add(InvariantText.Of($"{count - parts.Count} more"));
        }

        return parts.Count == 1
            ? $"collection {parts[0]}"
            : $"collections {string.Join(", ", parts.SkipLast(1))} and {parts[^1]}";
    }
}
