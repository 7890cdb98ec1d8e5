namespace Vectron.PlacementDriver.WorkerCheck.Verdicts;

/// <summary>A change to the worker that the manual describes, and that has a recipe.</summary>
/// <param name="Number">Its number in the manual.</param>
/// <param name="Section">The anchor of the section that lists it.</param>
/// <param name="Effect">What holds if it works.</param>
/// <param name="IsInspected">Whether its recipe only looks for a sign, because the symptom takes too long.</param>
internal sealed record RecommendedChange(int Number, string Section, string Effect, bool IsInspected = false)
{
    /// <summary>The path of the needed changes' page, in a checkout and in the release's archive.</summary>
    public const string MainPage = "docs/appendices/worker-changes.md";

    /// <summary>The path of the optional changes' page.</summary>
    public const string OptionalPage = "docs/appendices/optional-worker-changes.md";

    /// <summary>The numbers of <see cref="All"/>, for people.</summary>
    public const string Numbers = "1 to 16, 18, 20, or 21";

    /// <summary>Stands for the capability that change 20 lacks. An unchanged worker claims a constant size.</summary>
    public const string TrueDiskSize = "the size of its disk";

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
        new(18, "change-18-learners", "a learner votes only after its promotion, and survives restarts")
        {
            Capability = "learner",
            Risk = "A move could crash a worker, or stop a shard.",
        },
        new(20, "change-20-sizes", "shard_metrics has the true number of vectors, also after a restart")
        {
            Capability = TrueDiskSize,
            Risk = "A sound copy could look damaged, and no split would begin.",
        },
        new(21, "change-21-splits", "a split holds calls, survives kills, and keeps each vector once")
        {
            Capability = "split",
            Risk = "A split could lose vectors, or fail calls.",
        },
    ];

    /// <summary>The capability without which a build is not checked for this change; null if every build is.</summary>
    public string? Capability { get; private init; }

    /// <summary>For an optional change, what may happen if a build announces it wrongly. Null for any other.</summary>
    public string? Risk { get; private init; }

    /// <summary>Whether a build is complete without this change.</summary>
    public bool IsOptional => Risk is not null;

    /// <summary>The page and the anchor of its section.</summary>
    public string Link => $"{(IsOptional ? OptionalPage : MainPage)}#{Section}";

    public static RecommendedChange Get(int number) => All.Single(change => change.Number == number);

    /// <summary>Whether a build with these capabilities is checked for this change.</summary>
    public bool AppliesTo(IReadOnlyList<string> capabilities) =>
        Capability is null || capabilities.Contains(Capability);
}
