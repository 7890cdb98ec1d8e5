using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Finds the distance by which the workers rank a collection. The old driver passes any word on to them, even an empty
/// one, and they take every word but exactly "cosine" for Euclidean.
/// </summary>
internal static class ImportedDistance
{
    /// <summary>The distance to import for the old driver's word.</summary>
    public static string Of(string word) => word is "cosine" or "dot" ? word : "euclidean";

    /// <summary>Names each collection whose word is replaced.</summary>
    public static IEnumerable<string> GetNotes(OldClusterState cluster)
    {
        foreach (var collection in cluster.Collections.Where(each => Of(each.Distance) != each.Distance))
        {
            var word = collection.Distance;
            var has = word.Length == 0 ? "has no distance" : $"has the distance '{VisibleText.Of(word)}'";
            yield return $"collection '{collection.Name}' {has}, and is imported as euclidean, "
                + "which is how workers rank everything but exactly 'cosine'";
        }
    }
}
