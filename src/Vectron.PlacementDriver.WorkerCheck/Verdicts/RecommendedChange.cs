namespace Vectron.PlacementDriver.WorkerCheck.Verdicts;

/// <summary>One of the changes of docs/appendices/worker-changes.md.</summary>
/// <param name="Number">Its number on that page.</param>
/// <param name="Section">The anchor of the section that lists it.</param>
/// <param name="Effect">What holds if it works.</param>
/// <param name="IsInspected">Whether its recipe only looks for a sign, because the symptom takes too long.</param>
internal sealed record RecommendedChange(int Number, string Section, string Effect, bool IsInspected = false)
{
    /// <summary>The page's path, in a checkout and in the release's archive.</summary>
    public const string Page = "docs/appendices/worker-changes.md";

    private const string LostVectors = "prevent-lost-vectors";
    private const string Crashes = "prevent-crashes";
    private const string MissedResults = "prevent-missed-search-results";
    private const string Stalls = "prevent-stalls";
    private const string Returns = "let-workers-return";

    /// <summary>All changes, in the order of their numbers.</summary>
    public static IReadOnlyList<RecommendedChange> All { get; } =
    [
        new(1, LostVectors, "a snapshot replaces the shard's vectors"),
        new(2, LostVectors, "a snapshot leaves other shards alone"),
        new(3, LostVectors, "acknowledged writes survive a kill"),
        new(4, Crashes, "searches are answered during a snapshot"),
        new(5, LostVectors, "full_snapshots is announced"),
        new(6, Crashes, "searches work after deletes and updates"),
        new(7, MissedResults, "an id that was deleted and written again is found"),
        new(8, MissedResults, "updates of sealed vectors are found after a restart"),
        new(9, Stalls, "the log holds 9,900 writes"),
        new(10, Crashes, "the index's cleanup does not run", IsInspected: true),
        new(11, Stalls, "segments are never merged, and stay open for a day", IsInspected: true),
        new(12, LostVectors, "data_incarnation and has_data describe the disk"),
        new(13, LostVectors, "an idle shard reports its index after a restart"),
        new(14, Crashes, "bad queries do no harm"),
        new(15, MissedResults, "searches find what is left after many deletes"),
        new(16, Returns, "a worker returns to a shard without its old copy") { Capability = "rejoin" },
    ];

    /// <summary>The capability without which a build is not checked for this change; null if every build is.</summary>
    public string? Capability { get; private init; }

    public static RecommendedChange Get(int number) => All[number - 1];

    /// <summary>Whether a build with these capabilities is checked for this change.</summary>
    public bool AppliesTo(IReadOnlyList<string> capabilities) =>
        Capability is null || capabilities.Contains(Capability);
}
