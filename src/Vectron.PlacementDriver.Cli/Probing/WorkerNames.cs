namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>Names workers in the texts of <c>doctor --probe</c>.</summary>
internal static class WorkerNames
{
    private const int MaxNamed = 10;

    /// <summary>Returns a text such as "worker 2" or "workers 2, 3". Of many workers, it names the first.</summary>
    public static string Of(IReadOnlyCollection<ulong> ids) =>
        ids.Count == 1 ? $"worker {List(ids)}" : $"workers {List(ids)}";

    /// <summary>Names the workers, and continues with the text that fits their number.</summary>
    public static string Of(IReadOnlyCollection<ulong> ids, string singular, string plural) =>
        $"{Of(ids)} {(ids.Count == 1 ? singular : plural)}";

    /// <summary>Lists the ids alone.</summary>
    public static string List(IReadOnlyCollection<ulong> ids)
    {
        var unnamed = ids.Count > MaxNamed ? $" and {ids.Count - MaxNamed} more" : "";
        return string.Join(", ", ids.Order().Take(MaxNamed)) + unnamed;
    }
}
