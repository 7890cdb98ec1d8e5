namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// During an upgrade, nodes of two versions apply the same entries and must reach byte-identical states. These tests
/// replay recorded entries and compare their effects with the effects that the release recorded.
/// </summary>
[Trait("Subject", "Replay")]
public sealed class CommandHistoryTests
{
    // A recording is never edited. To fill its gaps, a later release records more histories in its own folder.
    internal const string AddedEntries = "earlier-levels.entries.gz";
    internal const string AddedEffects = "earlier-levels.effects.gz";

    // From this level on, the histories of earlier levels are recorded as digests. Their effects take megabytes.
    private const int FirstLevelWithDigests = 7;

    private const string FailureAdvice =
        "Nodes of this build and of the release would reach different states, and the nodes in the minority would be quarantined. " +
        "Revert the change, or enable it only at a new feature level.";

    public static TheoryData<int> EarlierLevels => [.. Release.EarlierLevels];

    public static TheoryData<int> LaterLevels => [.. Release.UnderTest.Select(release => release.FeatureLevel).Where(level => level > 1).Distinct()];

    public static TheoryData<string> ReleasesWithAddedHistories =>
    [
        .. Release.All.Where(release => File.Exists(release.GetGoldenFilePath(AddedEntries)))
            .Select(release => release.Commit),
    ];

    [Fact]
    public void Replay_AtTheNewestReleasedLevel_HasTheSameEffectsAsTheRelease()
    {
        var level = Release.Newest.FeatureLevel;
        if (GoldenFiles.IsRecording && !File.Exists(GetEffectsPath(level)))
        {
            RecordedEffects.Write(GetEffectsPath(level), ReadHistories(level));
            RecordedDigests.Write(GetDigestsPath(level), ReadEarlierHistories(level));
            return;
        }

        AssertSameEffects(GetEffectsPath(level), [.. ReadHistories(level)], skipped: ReadLeadingHistories(level));
    }

    [Theory]
    [MemberData(nameof(EarlierLevels))]
    [Trait("Category", "Long")]
    public void Replay_AtAnEarlierLevel_HasTheSameEffectsAsTheRelease(int level) =>
        AssertSameEffects(GetEffectsPath(level), [.. ReadHistories(level)], skipped: ReadLeadingHistories(level));

    [Theory]
    [MemberData(nameof(LaterLevels))]
    [Trait("Category", "Long")]
    public void Replay_OfEarlierHistoriesAtALaterLevel_HasTheSameEffectsAsTheRelease(int level)
    {
        CommandHistory[] histories = [.. ReadEarlierHistories(level)];
        if (level < FirstLevelWithDigests)
        {
            AssertSameEffects(GetEffectsPath(level), histories, skipped: []);
            return;
        }

        var path = GetDigestsPath(level);
        AssertNoDifferences(path, histories, [.. RecordedDigests.Compare(path, histories)]);
    }

    [Theory]
    [MemberData(nameof(ReleasesWithAddedHistories))]
    [Trait("Category", "Long")]
    public void Replay_OfHistoriesAddedForEarlierLevels_HasTheSameEffectsAsTheRelease(string commit)
    {
        var histories = CommandHistory.ReadAll(Release.Of(commit).GetGoldenFilePath(AddedEntries));
        var path = Release.Of(commit).GetGoldenFilePath(AddedEffects);
        if (GoldenFiles.IsRecording && !File.Exists(path))
        {
            RecordedEffects.Write(path, histories);
            return;
        }

        AssertSameEffects(path, [.. histories], skipped: []);
    }

    private static void AssertSameEffects(
        string path, CommandHistory[] histories, IEnumerable<CommandHistory> skipped) =>
        AssertNoDifferences(path, histories, [.. RecordedEffects.Compare(path, histories, skipped)]);

    private static void AssertNoDifferences(string path, CommandHistory[] histories, string[] differences)
    {
        Assert.NotEmpty(histories);
        Assert.True(
            differences.Length == 0,
            $"{differences.Length} of {histories.Length} histories differ from {Path.GetFileName(path)}.\n"
            + $"{string.Join("\n", differences.Take(5))}\n{FailureAdvice}");
    }

    private static string GetEffectsPath(int level) => GoldenFiles.GetPath($"histories/level-{level}.effects.gz");

    private static string GetDigestsPath(int level) => GoldenFiles.GetPath($"histories/level-{level}.digests.txt");

    private static IReadOnlyList<CommandHistory> ReadHistories(int level) =>
        CommandHistory.ReadAll(GoldenFiles.GetPath($"histories/level-{level}.entries.gz"));

    // The histories that come before a level's own in its file of effects.
    private static IEnumerable<CommandHistory> ReadLeadingHistories(int level) =>
        level < FirstLevelWithDigests ? ReadEarlierHistories(level) : [];

    // The histories of all earlier levels. Each gets a first entry that raises the level.
    private static IEnumerable<CommandHistory> ReadEarlierHistories(int level) =>
        Enumerable.Range(1, level - 1).SelectMany(ReadHistories).Select(history => history.WithFeatureLevel(level));
}
